import CEpoll
import Glibc
import Harness

/// An open-loop load generator. Like a large fleet, it sends at a fixed rate without waiting for responses. A request
/// that finds no free connection counts as not offered.
final class OpenLoopLoad {
    struct Outcome {
        var accepted = 0
        var refused = 0
        /// Answers that are neither 202 nor 429 nor 503, and connections that broke.
        var wrong = 0
        var notOffered = 0
        /// The latencies of accepted requests, in milliseconds.
        var times: [Double] = []

        var p99: Double { times.isEmpty ? .nan : times.sorted()[times.count * 99 / 100] }
    }

    private final class Link {
        let connection: HTTPConnection
        var sentAt: ContinuousClock.Instant?

        init(_ connection: HTTPConnection) {
            self.connection = connection
        }
    }

    private static let patience = 2.5
    /// Looking for answers without a pause would take one of the machine's cores from the node.
    private static let pause = timespec(tv_sec: 0, tv_nsec: 4_000_000)

    private let links: [Link]
    private let requests: [[UInt8]]
    private var free: [Int]
    /// Watches all connections. With `poll`, the client's cost would grow with their number, and be taken from the node.
    private let watcher: Int32
    private var events: [epoll_event]
    private var bytes = [CChar](repeating: 0, count: 4_096)

    /// - Parameters:
    ///   - connections: how many connections to open now. A node closes those that stay idle for long.
    ///   - requests: the encoded requests, sent in a cycle.
    init(port: UInt16, connections: Int, requests: [[UInt8]]) throws {
        self.requests = requests
        let links = try (0..<connections).map { _ in Link(try HTTPConnection(port: port)) }
        self.links = links
        free = Array(links.indices)
        (watcher, events) = (epoll_create1(Int32(EPOLL_CLOEXEC)), Array(repeating: epoll_event(), count: connections))
        for (place, link) in links.enumerated() {
            var event = epoll_event(events: EPOLLIN.rawValue | EPOLLET.rawValue, data: epoll_data_t(u32: UInt32(place)))
            guard epoll_ctl(watcher, EPOLL_CTL_ADD, link.connection.descriptor, &event) == 0 else {
                throw HarnessError("epoll_ctl failed with error \(errno)")
            }
        }
    }

    deinit { close(watcher) }

    /// - Parameter rate: requests per second.
    func run(rate: Double, seconds: Int) -> Outcome {
        var outcome = Outcome()
        let start = ContinuousClock.now
        var sent = 0
        while true {
            let elapsed = Stopwatch.seconds(since: start)
            // Keep running briefly after sending stops, to collect outstanding responses.
            if elapsed > Double(seconds) + Self.patience || (elapsed > Double(seconds) && free.count == links.count) {
                break
            }
            let due = elapsed < Double(seconds) ? Int(elapsed * rate) : sent
            while sent < due {
                sent += 1
                guard let place = free.popLast() else {
                    outcome.notOffered += 1
                    continue
                }
                links[place].sentAt = .now
                do { try links[place].connection.send(requests[sent % requests.count]) } catch { outcome.wrong += 1 }
            }
            takeAnswers(&outcome)
        }
        return outcome
    }

    private func takeAnswers(_ outcome: inout Outcome) {
        withUnsafePointer(to: Self.pause) { _ = nanosleep($0, nil) }
        let count = epoll_wait(watcher, &events, Int32(events.count), 0)
        for event in events.prefix(max(0, Int(count))) {
            let place = Int(event.data.u32)
            // The node may close a connection that was idle. The next request on it then counts as wrong.
            guard links[place].sentAt != nil else { continue }
            guard let sentAt = links[place].sentAt, let status = status(at: links[place].connection.descriptor) else {
                outcome.wrong += 1
                continue
            }
            links[place].sentAt = nil
            free.append(place)
            switch status {
            case 202:
                outcome.accepted += 1
                outcome.times.append(Stopwatch.seconds(since: sentAt) * 1e3)
            case 429, 503: outcome.refused += 1
            default: outcome.wrong += 1
            }
        }
    }

    /// Reads the status of a short response in one `recv`. Full parsing would be too slow to overload the node.
    /// - Returns: nil if there is no complete response, or if a refusal lacks `Retry-After`.
    private func status(at descriptor: Int32) -> Int? {
        let count = recv(descriptor, &bytes, bytes.count - 1, 0)
        guard count >= Self.head.count + 3 else { return nil }
        bytes[count] = 0
        return bytes.withUnsafeBufferPointer { bytes -> Int? in
            guard let text = bytes.baseAddress, bytes.starts(with: Self.head), strstr(text, "\r\n\r\n") != nil else {
                return nil
            }
            let status = bytes[Self.head.count..<Self.head.count + 3].reduce(0) { $0 * 10 + Int($1 & 0xF) }
            return status == 202 || strstr(text, "\r\nRetry-After: ") != nil ? status : nil
        }
    }

    private static let head = "HTTP/1.1 ".utf8.map { CChar($0) }
}
