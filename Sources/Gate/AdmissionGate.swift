package import Formats
import Ports
package import Telemetry

/// The admission checks for one request body: the key's allowed devices, rate limits and the series limit.
/// It also places the body's samples.
///
/// Only the thread that parses the body uses the gate. Its reservations are released on deinit.
package final class AdmissionGate: ReadingGate, @unchecked Sendable {
    package enum Refusal: Hashable, Sendable {
        case tooFast(retryAfterSeconds: Int)
        /// The flock has reached its limit of series.
        case noRoom(retryAfterSeconds: Int)
        /// The key is bound to other devices.
        case foreignDevices
    }

    /// What a rate limit refuses.
    package enum Rating: Sendable {
        case eachMessage
        /// For senders that can only repeat a whole body. If its first lines used up the tokens at each attempt, its
        /// last lines would never pass.
        case wholeBody
        /// For an import by an administrator, which would use up what a live device of the same id may send.
        case nothing
    }

    private let rating: Rating
    private let admission: AdmissionControl
    private let book: SeriesBook
    /// The names as they were when the body arrived.
    let names: NameCatalogue
    let caller: Caller
    private var places = SeriesPlaces()
    /// Caches which devices the key allows, so that patterns are not matched again for each message.
    private var allowed: [DeviceID: Bool] = [:]
    /// The longest retry delay among the rate-limited messages.
    package private(set) var waitSeconds: Int?
    private var isForeign = false
    private var isFull = false
    package private(set) var hasFutureTimes = false

    init(_ admission: AdmissionControl, book: SeriesBook, names: NameCatalogue, of caller: Caller, rating: Rating) {
        self.book = book
        self.names = names
        self.rating = rating
        self.admission = admission
        self.caller = caller
    }

    package var checksDevices: Bool { caller.isBound || (rating == .eachMessage && admission.hasRates) }

    package func refusal(of device: DeviceID, readings: Int) -> String? {
        guard mayBeSentFor(device) else {
            isForeign = true
            return Self.foreign
        }
        guard rating == .eachMessage,
            let wait = admission.take(CollectionOfOne((device: device, readings: readings)), by: caller)?.wait
        else { return nil }
        waitSeconds = max(waitSeconds ?? 0, wait.seconds)
        return wait.reason
    }

    /// Applies the rate limits to a parsed body, unless they were applied to each of its messages.
    /// - Returns: nil if the batch may pass.
    func rate(_ batch: ReadingBatch) -> (rejection: Rejection, retryAfterSeconds: Int)? {
        guard rating == .wholeBody, admission.hasRates else { return nil }
        var counts = [Int](repeating: 0, count: batch.series.count)
        for index in batch.seriesIndices { counts[Int(index)] += 1 }
        let byDevice = Dictionary(zip(batch.series.map(\.device), counts), uniquingKeysWith: +)
        let shares = byDevice.map { (device: $0.key, readings: $0.value) }
        guard let (share, wait) = admission.take(shares, by: caller) else { return nil }
        let rejection = Rejection(
            device: share.device, readings: share.readings, field: "device_id", reason: wait.reason)
        return (rejection, wait.seconds)
    }

    package func mayBeSentFor(_ device: DeviceID) -> Bool {
        guard caller.isBound else { return true }
        if let known = allowed[device] { return known }
        let isAllowed = caller.allows(device)
        allowed[device] = isAllowed
        return isAllowed
    }

    deinit { release() }

    /// Frees the places that this body reserved for new series.
    package func release() { places.release(admission) }

    /// Call it when the body is parsed, so that spare places are not held while it waits for the disk.
    func endParsing() { places.repay(admission) }

    package func hasRoom(for series: Series) -> Bool {
        if names.roles.role(of: series) == .dropped || places.take(for: series, from: admission) { return true }
        isFull = true
        return false
    }

    package func place(_ sample: Sample, take: (Series) -> Bool) -> Placement {
        var sample = sample
        if let former = sample.former, caller.isBound, former.device != sample.series.device {
            // A key that is bound to one of the two devices decides the name.
            if !mayBeSentFor(sample.series.device) { sample.series = former }
            if !mayBeSentFor(former.device) { sample.former = nil }
        }
        let (placement, entries) = book.place(sample, names, exists: admission.exists)
        if placement.isStored, take(placement.series), !entries.isEmpty,
            names.roles.role(of: placement.series) != .dropped
        {
            book.announce(entries)
        }
        return placement
    }

    package var noRoom: String { admission.noRoom }

    package func noteFutureTime() { hasFutureTimes = true }

    package func standing(of reading: Reading, receivedAt: Instant) -> TimeStanding {
        book.standing(of: reading, receivedAt: receivedAt, names)
    }

    /// Records the series as known once the node has accepted their readings.
    func admit(_ series: [Series]) {
        if places.hasNew { admission.admit(series) }
    }

    private static let foreign = "is not among the devices that this key is bound to; use another key"

    /// The error for a fully rejected body, if this gate rejected it. Retryable errors take precedence.
    package var refusal: Refusal? {
        if let waitSeconds { return .tooFast(retryAfterSeconds: waitSeconds) }
        if isFull { return .noRoom(retryAfterSeconds: AdmissionControl.fullRetrySeconds) }
        return isForeign ? .foreignDevices : nil
    }
}
