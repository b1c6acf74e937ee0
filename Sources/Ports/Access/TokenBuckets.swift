/// A rate limiter with one token bucket per sender and one token per reading.
///
/// A bucket with at least one token admits a whole message of any size and goes into debt. Messages are thus never
/// split, and the long-term rate holds. Times are monotonic nanoseconds.
///
/// A sender without an entry has a full bucket. Memory is bounded by `sendersMax`, beyond which the older half is
/// reset.
package struct TokenBuckets: Sendable {
    package struct Settings: Hashable, Sendable {
        /// Tokens a second.
        package let rate: Double
        /// The bucket's capacity in seconds of the rate. It absorbs bursts caused by clocks and networks.
        package var burstSeconds = 10.0
        package var sendersMax = 1 << 18

        package init(rate: Double) {
            self.rate = rate
        }
    }

    private let settings: Settings
    private let burst: Double
    /// When each bucket will be full again, in nanoseconds: GCRA's "theoretical arrival time" (ITU-T I.371).
    private var recent: [UInt64: UInt64] = [:]
    private var older: [UInt64: UInt64] = [:]

    package init(_ settings: Settings) {
        self.settings = settings
        burst = max(1, settings.rate * settings.burstSeconds)
    }

    package var sendersCount: Int { recent.count + older.count }

    /// - Returns: nil if the tokens were taken, otherwise the nanoseconds to wait before retrying.
    package mutating func take(_ tokens: Int, of sender: UInt64, now: UInt64) -> UInt64? {
        if let wait = wait(of: sender, now: now) { return wait }
        charge(tokens, to: sender, now: now)
        return nil
    }

    /// - Returns: nil if this sender may send now; else the nanoseconds after which it may.
    package func wait(of sender: UInt64, now: UInt64) -> UInt64? {
        let whole = nanoseconds(burst)
        // The bucket is empty if taking one token would make its deficit exceed its capacity.
        let lacking = full(sender, now) - now + nanoseconds(1)
        return lacking > whole ? lacking - whole : nil
    }

    package mutating func charge(_ tokens: Int, to sender: UInt64, now: UInt64) {
        keep(full(sender, now) &+ nanoseconds(Double(max(0, tokens))), of: sender)
    }

    /// The time at which the sender's bucket will be full.
    private func full(_ sender: UInt64, _ now: UInt64) -> UInt64 { max(recent[sender] ?? older[sender] ?? now, now) }

    private mutating func keep(_ full: UInt64, of sender: UInt64) {
        older[sender] = nil
        recent[sender] = full
        guard recent.count >= max(1, settings.sendersMax / 2) else { return }
        older = recent
        recent = [:]
    }

    /// The time needed to refill this many tokens, capped at `nanosecondsMax`.
    private func nanoseconds(_ tokens: Double) -> UInt64 {
        let time = tokens / settings.rate * 1e9
        return time < Double(Self.nanosecondsMax) ? UInt64(time) : Self.nanosecondsMax
    }

    /// Caps each refill time at one day. A sender that is still over its limit then is refused again.
    private static let nanosecondsMax: UInt64 = 86_400 * 1_000_000_000
}
