import Ports
import Telemetry

/// The ground truth for the checks: readings sent and acknowledged, verdicts returned, and data lost by disks.
struct Truth {
    private(set) var sent: [Reading] = []
    /// Per reading: whether a client received a 202 for it.
    private(set) var isPromised: [Bool] = []
    /// Per reading: whether it is unrecoverable because neither a disk nor the store holds it.
    private(set) var isLost: [Bool] = []
    /// Per reading: the latest receive time of its acknowledged copies.
    private(set) var receivedAt: [Instant] = []
    /// Per reading: the latest receive time of all its copies.
    private(set) var offeredAt: [Instant] = []
    /// Verdicts that owners gave.
    private(set) var given: [[Verdict]] = []
    /// Per reading: whether `unscored` is always allowed, because the ring was empty or its verdict was corrupted.
    private(set) var mayBeUnscored: [Bool] = []
    private var firstOffers: [Moment?] = []
    private var firstOwners: [Owner?] = []
    private var hasOtherOwners: [Bool] = []
    /// The readings that each process run found in its log at startup.
    private var replayed: [WriterID: Set<Int>] = [:]

    /// A reading's value is a unique integer that serves as its id.
    static func number(of value: Double) -> Int { Int(exactly: value) ?? -1 }

    mutating func makeReading(_ series: Series, at time: Instant) -> Reading {
        let reading = Reading(series: series, time: time, value: Double(sent.count))
        sent.append(reading)
        isPromised.append(false)
        isLost.append(false)
        receivedAt.append(.distantPast)
        offeredAt.append(.distantPast)
        given.append([])
        mayBeUnscored.append(false)
        firstOffers.append(nil)
        firstOwners.append(nil)
        hasOtherOwners.append(false)
        return reading
    }

    func isSent(_ reading: Reading) -> Bool {
        let number = Self.number(of: reading.value)
        return sent.indices.contains(number) && sent[number] == reading
    }

    mutating func offer(_ batch: ReadingBatch, at now: Moment) {
        for value in batch.values {
            let number = Self.number(of: value)
            firstOffers[number] = firstOffers[number] ?? now
            offeredAt[number] = max(offeredAt[number], batch.receivedAt)
        }
    }

    mutating func promise(_ batch: ReadingBatch) {
        for value in batch.values {
            let number = Self.number(of: value)
            isPromised[number] = true
            isLost[number] = false
            receivedAt[number] = max(receivedAt[number], batch.receivedAt)
        }
    }

    mutating func lose(_ number: Int) { isLost[number] = true }
    mutating func allowUnscored(_ number: Int) { mayBeUnscored[number] = true }

    mutating func noteCall(_ number: Int, to owner: Owner) {
        if let first = firstOwners[number], first != owner { hasOtherOwners[number] = true }
        firstOwners[number] = firstOwners[number] ?? owner
    }

    /// Whether the reading's scoring timeout has passed, or it was sent to more than one owner.
    func hasWaited(_ number: Int, _ patience: Int64, until now: Moment) -> Bool {
        hasOtherOwners[number]
            || firstOffers[number].map { $0.advanced(byMicroseconds: patience) <= now } ?? false
    }

    mutating func noteGiven(_ number: Int, _ verdict: Verdict) {
        if !given[number].contains(verdict) { given[number].append(verdict) }
    }

    mutating func noteReplayed(_ numbers: some Sequence<Int>, by writer: WriterID) {
        replayed[writer, default: []].formUnion(numbers)
    }

    func wasReplayed(_ number: Int, by writer: WriterID) -> Bool { replayed[writer]?.contains(number) ?? false }
}
