import Node
import PlantKit
import Ports
import Synchronization
import Telemetry
import Testing

extension NodeTests {
    @Test func namesFollowTheStoreAndStayWhileItIsAway() async throws {
        let (store, tank) = (MemoryStore(), DeviceID(unchecked: "tank"))
        func change(_ name: String) -> NameChange { NameChange(by: .person("anna"), [tank: [.name: name]]) }
        try await withNode(store: store) { node in
            _ = try await node.catalogue.rename(change("here"))
            #expect(node.names[tank].name == "here")
            _ = try await store.rename(change("elsewhere"))
            try await until { node.names[tank].name == "elsewhere" }
            store.content.withLock { $0.isAway = true }
            await #expect(throws: StoreError.self) { try await node.catalogue.rename(change("lost")) }
            #expect(node.names[tank].name == "elsewhere")
            store.content.withLock { $0.isAway = false }
        }
    }
}
