import Foundation
import Harness
import Synchronization

/// Sends batches at a steady rate from its own thread, round-robin to the given nodes. A batch that gets no 202 is
/// retried on the nodes that are current by then.
final class Pump: Sendable {
    private struct State {
        var places: [(port: UInt16, place: NetworkPlace)] = []
        var again: [Int] = []
        var next = 0
        var acceptedCount = 0
        var isStopping = false
        var isOver = false
        var error: String?
        var refusals: [String] = []
    }

    let traffic: Traffic
    private let pause: Int
    private let state = Mutex(State())
    private static let patience = Duration.seconds(60)

    init(_ traffic: Traffic, readingsPerSecond: Int) {
        self.traffic = traffic
        pause = 1_000_000 * traffic.readingsPerBatch / readingsPerSecond
    }

    func turn(to nodes: [NodeProcess]) {
        let places = nodes.map { ($0.port, $0.place.network) }
        state.withLock { $0.places = places }
    }

    func start() {
        let thread = Thread { [self] in
            let start = Self.microseconds
            var connections: [UInt16: HTTPConnection] = [:]
            var sent = 0
            while let batch = take() {
                deliver(batch, turn: sent, over: &connections)
                sent += 1
                let late = Self.microseconds - start - sent * pause
                if late < 0 { _ = poll(nil, 0, Int32(-late / 1_000)) }
            }
            state.withLock { $0.isOver = true }
        }
        thread.start()
    }

    private static var microseconds: Int {
        var time = timespec()
        clock_gettime(CLOCK_MONOTONIC, &time)
        return time.tv_sec * 1_000_000 + time.tv_nsec / 1_000
    }

    /// The next batch to send, or nil once sending is over and no retries remain.
    private func take() -> Int? {
        state.withLock { state in
            if !state.again.isEmpty { return state.again.removeFirst() }
            guard !state.isStopping, state.next < traffic.batchesCount else { return nil }
            state.next += 1
            return state.next - 1
        }
    }

    private func deliver(_ batch: Int, turn: Int, over connections: inout [UInt16: HTTPConnection]) {
        let place = state.withLock { $0.places.isEmpty ? nil : $0.places[turn % $0.places.count] }
        guard let place else { return state.withLock { $0.again.append(batch) } }
        do {
            let connection =
                try connections[place.port] ?? HTTPConnection(port: place.port, at: place.place, timeout: .seconds(10))
            connections[place.port] = connection
            try connection.send(traffic.request(batch))
            let answer = try connection.readAnswer()
            guard answer.status == 202 else {
                state.withLock { $0.refusals.append(answer.text) }
                throw HarnessError("\(answer.status)")
            }
            state.withLock { $0.acceptedCount += 1 }
        } catch {
            connections[place.port] = nil
            state.withLock { state in
                state.again.append(batch)
                state.error = "\(error)"
            }
        }
    }

    /// The answers other than 202. A closed connection is none.
    var refusals: [String] { state.withLock { $0.refusals } }
    var acceptedCount: Int { state.withLock { $0.acceptedCount } }

    func wait(forMoreBatches count: Int) throws {
        let wanted = state.withLock { $0.acceptedCount } + count
        try wait { $0.acceptedCount >= wanted }
    }

    /// - Returns: the batches that were accepted, each at least once.
    func finish() throws -> Range<Int> {
        state.withLock { $0.isStopping = true }
        try wait { $0.isOver }
        return 0..<state.withLock { $0.next }
    }

    private func wait(_ isDone: (State) -> Bool) throws {
        let deadline = Deadline(in: Self.patience)
        while !state.withLock({ isDone($0) }) {
            guard !deadline.isPast else {
                throw HarnessError("the load has stalled: \(state.withLock { $0.error } ?? "no answer")")
            }
            _ = poll(nil, 0, 10)
        }
    }
}
