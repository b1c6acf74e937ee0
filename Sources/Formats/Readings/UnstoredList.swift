package import Telemetry

/// The values that are not stored although their sender gets no error, by device and reason, and warnings about others.
package struct UnstoredList: Hashable, Sendable {
    private struct Key: Hashable {
        let device: DeviceID?
        let reason: String
        /// Set for values that are not understood, because each field needs a remedy of its own.
        let field: String?
    }

    /// Further values are counted under their reason alone.
    private static let entriesMax = 4_000

    package private(set) var entries: [Rejection] = []
    private var places: [Key: Int] = [:]

    package init() {}

    package func count(of outcome: Rejection.Outcome) -> Int {
        entries.reduce(0) { $0 + ($1.outcome == outcome ? $1.readings : 0) }
    }

    package mutating func add(_ new: Rejection) {
        var key = Key(device: new.device, reason: new.reason, field: new.outcome == .dropped ? nil : new.field)
        if places[key] == nil, entries.count >= Self.entriesMax {
            key = Key(device: nil, reason: new.reason, field: nil)
        }
        if let place = places[key] { return entries[place].readings += new.readings }
        places[key] = entries.count
        entries.append(
            Rejection(
                new.outcome, new.readings, of: key.device, field: new.field, reason: new.reason, sample: new.sample))
    }
}
