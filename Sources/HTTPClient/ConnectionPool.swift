import CCurl
import Foundation
import Synchronization

/// The connections to one server, and the thread that drives them.
///
/// Each server has a thread of its own, because libcurl before 7.87 blocks on a name lookup that it gives up. One
/// unreachable server must not delay the calls to another.
final class ConnectionPool: Sendable {
    typealias Outcome = Result<HTTPAnswer, HTTPFailure>

    private struct Inbox {
        var new: [Transfer] = []
        var cancelled: [Transfer] = []
        var isStopped = false
        var onExit: CheckedContinuation<Void, Never>?
    }

    /// Nothing depends on it: new calls wake the thread, and libcurl shortens the wait for its own timers.
    private static let idleWait = Duration.seconds(60)

    private let settings: HTTPClient.Settings
    private let proxy: ProxyChoice?
    /// Other threads may only wake it, under the lock of `inbox` and until `isStopped`.
    nonisolated(unsafe) private let multi: UnsafeMutableRawPointer
    private let inbox = Mutex(Inbox())

    init(_ settings: HTTPClient.Settings, proxy: ProxyChoice?) throws(HTTPFailure) {
        guard Curl.isReady, let multi = curl_multi_init() else { throw .noLibrary }
        (self.settings, self.proxy, self.multi) = (settings, proxy, multi)
        curl_multi_set_number(multi, CURLMOPT_MAXCONNECTS, settings.connectionsPerServerMax)
        Thread.detachNewThread { self.run() }
    }

    func perform(_ call: HTTPCall, at url: String) async -> Outcome {
        let transfer = Transfer(call, at: url)
        return await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                transfer.continuation = continuation
                if !post({ $0.new.append(transfer) }) { transfer.finish(.failure(.cancelled)) }
            }
        } onCancel: {
            transfer.isCancelled.store(true, ordering: .relaxed)
            // A transfer that is not posted yet belongs to its task, and the thread will see its flag.
            post { if transfer.isPosted.load(ordering: .relaxed) { $0.cancelled.append(transfer) } }
        }
    }

    func stop() { post { $0.isStopped = true } }

    func close() async {
        await withCheckedContinuation { continuation in
            if !post({ ($0.isStopped, $0.onExit) = (true, continuation) }) { continuation.resume() }
        }
    }

    /// - Returns: false if the pool has stopped.
    @discardableResult
    private func post(_ change: (inout Inbox) -> Void) -> Bool {
        inbox.withLock { inbox in
            guard !inbox.isStopped else { return false }
            change(&inbox)
            inbox.new.last?.isPosted.store(true, ordering: .relaxed)
            curl_multi_wakeup(multi)
            return true
        }
    }

    // MARK: The pool's thread

    private func run() {
        Self.blockBrokenPipes()
        var waiting: ArraySlice<Transfer> = []
        var running: [UnsafeMutableRawPointer: Transfer] = [:]
        while true {
            let mail = inbox.withLock { inbox in
                defer { (inbox.new, inbox.cancelled) = ([], []) }
                return inbox
            }
            waiting += mail.new
            for transfer in mail.isStopped ? waiting + running.values : mail.cancelled[...] {
                end(transfer, .failure(.cancelled), in: &running)
            }
            if mail.isStopped {
                curl_multi_cleanup(multi)
                mail.onExit?.resume()
                return
            }
            while running.count < settings.connectionsPerServerMax, let transfer = waiting.popFirst() {
                start(transfer, in: &running)
            }
            let count = running.count
            advance(&running)
            guard running.count == count else { continue }
            let due = running.values.compactMap(\.bodyDeadline).min().map { $0 - .now } ?? Self.idleWait
            curl_multi_poll(multi, nil, 0, Int32(clamping: max(0, due.milliseconds)), nil)
        }
    }

    private func start(_ transfer: Transfer, in running: inout [UnsafeMutableRawPointer: Transfer]) {
        do {
            let curl = try transfer.open(settings, proxy: proxy)
            guard curl_multi_add_handle(multi, curl) == CURLM_OK else { return transfer.finish(.failure(.noLibrary)) }
            running[curl] = transfer
        } catch {
            transfer.finish(.failure(error))
        }
    }

    private func advance(_ running: inout [UnsafeMutableRawPointer: Transfer]) {
        var count: Int32 = 0
        let isBroken = curl_multi_perform(multi, &count) != CURLM_OK
        while let message = curl_multi_info_read(multi, &count)?.pointee {
            guard message.msg == CURLMSG_DONE, let transfer = running[message.easy_handle] else { continue }
            end(transfer, transfer.outcome(of: message.data.result, proxy: proxy), in: &running)
        }
        let now = ContinuousClock.now
        for transfer in running.values.filter({ isBroken || $0.bodyDeadline.map { $0 <= now } == true }) {
            let code = isBroken ? CURLE_FAILED_INIT : CURLE_OPERATION_TIMEDOUT
            end(transfer, transfer.outcome(of: code, proxy: proxy), in: &running)
        }
    }

    private func end(_ transfer: Transfer, _ outcome: Outcome, in running: inout [UnsafeMutableRawPointer: Transfer]) {
        if let curl = transfer.curl, running.removeValue(forKey: curl) != nil { curl_multi_remove_handle(multi, curl) }
        transfer.finish(outcome)
    }

    /// With `CURLOPT_NOSIGNAL`, a write of OpenSSL to a closed socket can raise SIGPIPE, which would end the process.
    private static func blockBrokenPipes() {
        var signals = sigset_t()
        sigemptyset(&signals)
        sigaddset(&signals, SIGPIPE)
        pthread_sigmask(SIG_BLOCK, &signals, nil)
    }
}

extension Duration {
    /// Rounded up, because libcurl reads a timeout of 0 as none.
    var milliseconds: Int { Int((self / .milliseconds(1)).rounded(.up)) }
}
