/// The lease's timeouts and limits, derived from its TTL. Times are in microseconds.
package struct LeaseLimits: Hashable, Sendable {
    package static let ttlMin: Int64 = 100_000
    package static let ttlMax: Int64 = 86_400_000_000
    /// Maximum tolerated clock drift, in percent. Hardware and kernel clocks stay far below it; migrated or starved
    /// virtual machines come close.
    package static let driftPercentMax: Int64 = 10
    /// Slack for the keeper, which counts in milliseconds and may read its clock just before executing a request.
    package static let keeperGrace: Int64 = 10_000
    /// Random jitter as a percentage of the delay, so that nodes that start together do not stay in step.
    package static let renewJitterPercent: Int64 = 20
    package static let seekJitterPercent: Int64 = 50

    /// How long a lease lasts without renewal, by the keeper's clock.
    package let ttl: Int64

    package init(ttl: Int64) {
        precondition((Self.ttlMin...Self.ttlMax).contains(ttl), "a lease of \(ttl) µs")
        self.ttl = ttl
    }

    /// How long a holder may act, by its own clock, after it *sent* the request that acquired or renewed the lease.
    ///
    /// The TTL starts when the request arrives, so the send time is the latest safe starting point. A keeper clock that
    /// is 10 % fast ends the lease after `ttl / 1.1` of true time, and a holder clock that is 10 % slow stretches this
    /// period to `right / 0.9`. So `right` is at most `ttl · 0.9 / 1.1`.
    package var right: Int64 {
        ttl * (100 - Self.driftPercentMax) / (100 + Self.driftPercentMax) - Self.keeperGrace
    }

    /// How long before the TTL a holder stops: two elevenths of the TTL for clock drift, plus the keeper's grace. The
    /// margin does not protect a write already in progress, during which a holder could stall for a day. The fencing
    /// token does.
    package var margin: Int64 { ttl - right }

    /// Maximum interval between renewals. Jitter shortens it by up to a fifth.
    package var renewInterval: Int64 { ttl / 3 }
    /// The request timeout. After a lost renewal, two more attempts fit within `right`.
    package var patience: Int64 { min(ttl / 6, Self.patienceMax) }
    /// Caps the timeout: a working keeper answers within seconds whatever the TTL, and shutdown waits for it.
    package static let patienceMax: Int64 = 1_000_000
    /// Maximum interval between acquire attempts; jitter shortens it by up to half. A released lease is taken within
    /// half a second. It also applies after failures, since the keeper may return at any time.
    package var seekInterval: Int64 { min(ttl / 12, 250_000) }
    /// The delay after stepping down, long enough for any other candidate to go first.
    package var stepDownPause: Int64 { 2 * seekInterval }
    /// How often the driver sends `tick`.
    package var tickInterval: Int64 { min(ttl / 30, 100_000) }
    /// Whether a holder that ticks only once a second still has time for another attempt after a lost renewal.
    package var mayRest: Bool { ttl >= 3_000_000 }
    /// Maximum number of release attempts. After that the lease is left to expire.
    package let releasesMax = 3
    /// Consecutive unanswered requests before the keeper counts as unreachable. Tolerates a single loss.
    package let silentCallsMax = 3
}
