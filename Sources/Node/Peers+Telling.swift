import Pipeline
import Ports

extension Peers {
    /// Timeout for each page of a peer's reply. After it, the response omits that peer.
    static let timeout = Duration.milliseconds(200)
    /// Timeout for a member's status report.
    static let reportPatience = Duration.seconds(1)
    /// Maximum attempts to notify a peer. The store has the change regardless.
    private static let tellTriesMax = 5
    /// Delay between attempts, long enough to re-establish a broken connection.
    private static let tellPause = Duration.milliseconds(300)

    /// Notifies all peers, retrying a few times for those that do not confirm.
    func tellAll(_ tell: @escaping @Sendable (Owner) async throws -> Void) async {
        var untold = owners
        for attempt in 0..<Self.tellTriesMax where !untold.isEmpty {
            if attempt > 0 { guard (try? await Task.sleep(for: Self.tellPause)) != nil else { return } }
            untold = await ask(untold, within: Self.timeout, tell).missing
        }
    }
}
