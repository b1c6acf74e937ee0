import Gate
import Logging
import Ports
import Setup
import Synchronization
import Testing

/// A node's copy meets a store that was restored, and has been changed since through a node without a copy.
struct SetupMergingTests {
    private final class Store: SetupStore {
        let row = Mutex<StoredSetup?>(nil)
        let isReachable = true

        func setup(known: StoredSetup?) -> StoredSetup? { row.withLock { $0 } }

        func replace(setup old: Int64?, with new: StoredSetup, reason: String?) -> Bool {
            row.withLock {
                guard $0?.revision == old else { return false }
                $0 = new
                return true
            }
        }
    }

    private struct NoBroker: BrokerControl {
        let facts: BrokerFacts? = nil

        func check(_ entry: BrokerEntry) {}
        func use(_ entry: BrokerEntry?) -> String? { nil }
        func test() -> String? { nil }
    }

    private struct NoReceivers: ReceiverControl {
        func isFixed(_ name: String) -> Bool { false }
        func check(_ entry: ReceiverEntry, beside others: [ReceiverEntry]) {}
        func use(_ entries: [ReceiverEntry]) -> [String: String] { [:] }
        func test(_ name: String) -> ReceiverTest? { nil }
    }

    private let store = Store()

    private func node() -> SetupBook {
        let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        return SetupBook(
            store: store, receivers: NoReceivers(), broker: NoBroker(), keys: SetupKeys { _ in [] }, path: nil,
            logger: logger)
    }

    private func people(_ node: SetupBook) async throws -> Set<String> {
        Set(try await node.current().people.map { "\($0.name) \($0.role)" })
    }

    @Test func theLaterChangeOfEachWins() async throws {
        let (old, new) = (node(), node())
        _ = try await old.accept(invitation: old.invite("Ex", as: .administrator, by: "root"), password: "a password")
        _ = try await old.invite("Anna", as: .viewer, by: "root")
        let backup = store.setup(known: nil)
        try await old.removePerson("Ex", by: "root")
        _ = try await old.invite("Ben", as: .viewer, by: "root")
        store.row.withLock { $0 = backup }
        try await new.set(.operator, places: nil, of: "Anna", by: "root")
        #expect(try await new.signIn("Ex", password: "a password") != nil)
        for node in [old, new] { #expect(try await people(node) == ["Anna operator", "Ben viewer"]) }
        let settled = store.setup(known: nil)
        _ = try await (old.current(), new.current())
        #expect(store.setup(known: nil) == settled)
    }

    @Test func nobodyOfAnotherOriginGetsIn() async throws {
        let (old, new) = (node(), node())
        _ = try await old.invite("Ex", as: .administrator, by: "root")
        store.row.withLock { $0 = nil }
        _ = try await new.invite("Anna", as: .viewer, by: "root")
        for node in [old, new] { #expect(try await people(node) == ["Anna viewer"]) }
    }

    @Test func aRemovalThatIsForgottenStillHolds() async throws {
        let (away, busy) = (node(), node())
        _ = try await away.invite("Ex", as: .administrator, by: "root")
        try await busy.removePerson("Ex", by: "root")
        for number in 0..<Setup.removalsMax {
            _ = try await busy.invite("p\(number)", as: .viewer, by: "root")
            try await busy.removePerson("p\(number)", by: "root")
        }
        #expect(store.setup(known: nil)?.document.contains("person\\/ex") == false)
        #expect(try await people(away) == [])
    }
}
