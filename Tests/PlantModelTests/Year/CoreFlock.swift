import Plant
import PlantKit
import Ports
import Synchronization
import Telemetry

@testable import YearKit

/// Three bare nodes and their store, on a virtual clock.
final class CoreFlock {
    private final class Clocks: Sendable {
        let state = Mutex((seconds: Int64(1_800_000_000), minutesAhead: [0, 0, 0]))

        func time(of node: Int?) -> Instant {
            let (seconds, ahead) = state.withLock { $0 }
            return Instant(microseconds: (seconds + Int64(node.map { ahead[$0] } ?? 0) * 60) * 1_000_000)
        }
    }

    private let clocks = Clocks()
    private let store = MemoryPlant()
    private var backup: MemoryPlant.Content?
    private var replica: MemoryPlant.Content?
    private(set) var nodes: [BareNode] = []
    /// The node that sends alerts is the one that has started last.
    private(set) var sender = 0
    private(set) var startsCount: UInt64 = 0
    var onPassing: () -> Void = {}

    init() { nodes = (0..<3).map { started($0, disk: nil) } }

    var plant: PlantState { nodes[sender].plant }
    var hasStore: Bool { store.isReachable }

    /// - Parameter node: nil for the true time.
    func time(of node: Int? = nil) -> Instant { clocks.time(of: node) }

    func pass(seconds: Int64) {
        clocks.state.withLock { $0.seconds += seconds }
        onPassing()
    }

    func start(_ index: Int, disk: PlantParcel?) { nodes[index] = started(index, disk: disk) }

    private func started(_ index: Int, disk: PlantParcel?) -> BareNode {
        (sender, startsCount) = (index, startsCount + 1)
        return BareNode(store, disk: disk, seed: startsCount) { [clocks] in clocks.time(of: index) }
    }

    func sync() async throws {
        for node in nodes where hasStore { try await node.book.sync() }
    }

    func perform(_ act: MachineAct) async -> Outcome {
        switch act {
        case .backUp: backup = store.content
        case .lag: replica = store.content
        case .restore, .failOver:
            guard let content = act == .restore ? backup : replica.take() else { return .unavailable }
            store.content = content
            for index in nodes.indices where act == .restore { start(index, disk: nodes[index].disk) }
        case .stopStore: store.fail { StoreError(.unavailable, "away") }
        case .startStore: store.fail { nil }
        case .restart(let index): start(index, disk: nodes[index].disk)
        case .emptyDisk(let index):
            start(index, disk: nil)
            await nodes[index].book.take(nodes[(index + 1) % nodes.count].disk)
        case .setClock(let index, let minutes): clocks.state.withLock { $0.minutesAhead[index] = minutes }
        case .passMonth: pass(seconds: 30 * 86_400)
        case .upgrade: return .unavailable
        }
        return .done()
    }
}
