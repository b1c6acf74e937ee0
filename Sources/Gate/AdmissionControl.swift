package import Ports
import Synchronization
package import Telemetry

/// Enforces the rate limits of devices and keys, and the limit on the number of series.
///
/// Rate limits apply per node: a device that sends to three nodes may send three times as much.
package final class AdmissionControl: Sendable {
    struct Wait {
        let seconds: Int
        /// Whether the key's limit was exceeded rather than the device's.
        let isOfKey: Bool

        /// The rejection reason, worded to follow the name of the device.
        var reason: String {
            isOfKey
                ? "exceeds the rate limit of its key; send it again in \(seconds) s"
                : "sends more than --device-rate allows, send it again in \(seconds) s"
        }
    }

    enum Room {
        case known, new, none
    }

    private let devices: Locked<TokenBuckets>?
    private let keys: Locked<TokenBuckets>?
    private let roster: Mutex<SeriesRoster>
    /// The keys of the retired devices' series, which count toward no limit.
    private let retired = Mutex<KeySet?>(nil)
    private let seriesMax: Int
    /// When a series was last refused, by `now`; nil once there was room again.
    private let refusedAt = Mutex<UInt64?>(nil)
    /// Signals that the list of series should be reloaded from the store.
    private let wants: AsyncStream<Void>.Continuation
    let updatesWanted: AsyncStream<Void>

    /// `Retry-After` at the series limit. It is long because only an operator can free capacity.
    static let fullRetrySeconds = 60
    /// The number of new series that triggers a reload from the store.
    private static let newMax = 1_000

    /// Rates are in readings per second. Nil means no limit.
    package init(deviceRate: Double?, keyRate: Double?, seriesMax: Int?) {
        devices = deviceRate.map { Locked(TokenBuckets(.init(rate: $0))) }
        keys = keyRate.map { Locked(TokenBuckets(.init(rate: $0))) }
        self.seriesMax = seriesMax ?? .max
        roster = Mutex(SeriesRoster(limit: self.seriesMax, newMax: Self.newMax))
        (updatesWanted, wants) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    }

    // MARK: Rates

    /// The readings of one device.
    typealias Share = (device: DeviceID, readings: Int)

    var hasRates: Bool { devices != nil || keys != nil }

    /// Admits all shares or none. Refused readings use no tokens: a device over its limit does not drain its key's bucket.
    /// - Returns: nil if the readings are admitted, otherwise the first share that must wait.
    func take(_ shares: some Collection<Share>, by caller: Caller) -> (share: Share, wait: Wait)? {
        guard hasRates, let first = shares.first else { return nil }
        let now = Self.now
        for share in shares {
            if let wait = devices?.value.withLock({ $0.wait(of: Self.hash(share.device), now: now) }) {
                return (share, Wait(seconds: Self.seconds(wait), isOfKey: false))
            }
        }
        let total = shares.reduce(0) { $0 + $1.readings }
        if case .holder(let key) = caller,
            let wait = keys?.value.withLock({ $0.take(total, of: key.digest.hash, now: now) })
        {
            return (first, Wait(seconds: Self.seconds(wait), isOfKey: true))
        }
        for share in shares {
            devices?.value.withLock { $0.charge(share.readings, to: Self.hash(share.device), now: now) }
        }
        return nil
    }

    private static let start = ContinuousClock.now

    /// Monotonic nanoseconds since the first use in this process.
    static var now: UInt64 {
        let (seconds, attoseconds) = (ContinuousClock.now - start).components
        return UInt64(clamping: seconds) &* 1_000_000_000 &+ UInt64(clamping: attoseconds / 1_000_000_000)
    }

    private static func seconds(_ nanoseconds: UInt64) -> Int {
        Int(clamping: (nanoseconds + 999_999_999) / 1_000_000_000)
    }

    /// The hash is seeded per process, so a client cannot craft device IDs that share a bucket.
    private static func hash(_ device: DeviceID) -> UInt64 {
        var hasher = Hasher()
        hasher.combine(device)
        return UInt64(bitPattern: Int64(hasher.finalize()))
    }

    // MARK: Series

    /// Checks a series against the limit. A new series holds a reservation until `release`.
    func room(for series: Series) -> Room {
        let (room, wantsUpdate) = roster.withLock { roster in
            if roster.isKnown(series.key) { return (Room.known, false) }
            let hasRoom = roster.reserve(series.key)
            return (hasRoom ? .new : .none, !hasRoom || roster.wantsUpdate)
        }
        if room == .none { refusedAt.withLock { $0 = Self.now } }
        if wantsUpdate { wants.yield() }
        return room
    }

    /// See `SeriesRoster.lend`.
    func lend() -> Bool { roster.withLock { $0.lend() } }

    /// See `SeriesRoster.repay`.
    func repay(takenBy keys: [SeriesKey]) -> [SeriesKey] {
        let (taken, wantsUpdate) = roster.withLock { ($0.repay(takenBy: keys), $0.wantsUpdate) }
        if !taken.isEmpty, wantsUpdate { wants.yield() }
        return taken
    }

    func admit(_ series: [Series]) {
        roster.withLock { roster in
            for one in series { roster.admit(one.key) }
        }
    }

    func release(_ keys: [SeriesKey]) { roster.withLock { $0.release(keys) } }

    /// The rejection reason at the series limit, worded to follow the name of the series.
    var noRoom: String {
        """
        would exceed the flock's limit of \(seriesMax) series (one per device and metric); delete unused devices, \
        or raise --series-max
        """
    }

    /// Whether the store has the series, as far as this node knows, or this node has accepted readings of it.
    func exists(_ series: Series) -> Bool {
        roster.withLock { $0.isKnown(series.key) } || retired.withLock { $0?.contains(series.key) == true }
    }

    /// Whether the store's series were ever loaded.
    var hasLearned: Bool { retired.withLock { $0 != nil } }

    /// - Parameter keys: Those of the series in the store, without those in `retired`.
    func learn(_ keys: KeySet, retired: KeySet) {
        let now = Self.now
        roster.withLock { $0.update(stored: keys, now: now) }
        self.retired.withLock { $0 = retired }
    }
}

extension AdmissionControl: TroubleSource {
    /// For how long a refused series counts, in nanoseconds: 25 hours, enough for a device that reports daily.
    private static let refusalKept: UInt64 = 90_000 * 1_000_000_000
    private static let patience: Int64 = 10_000_000

    package func troubles(at time: Instant) -> [Trouble] {
        guard let refused = refusedAt.withLock({ $0 }) else { return [] }
        guard roster.withLock(\.isFull), Self.now &- refused < Self.refusalKept else {
            refusedAt.withLock { $0 = nil }
            return []
        }
        // Only a reload shows the room that a deletion has made.
        wants.yield()
        return [
            Trouble(
                .series, .medium, after: Self.patience,
                "The flock has reached its limit of \(seriesMax) series, so new devices and metrics are refused. "
                    + "The System page lists them. Delete unused devices, or raise --series-max")
        ]
    }
}

/// Boxes a mutex so that it can be shared and optional.
private final class Locked<Value: Sendable>: Sendable {
    let value: Mutex<Value>

    init(_ value: Value) {
        self.value = Mutex(value)
    }
}
