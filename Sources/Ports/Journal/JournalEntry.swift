package import Telemetry

/// Something that a person has put on record (docs/develop/decisions/0055).
package struct JournalEntry: Hashable, Sendable {
    /// Raw values are stored and in the API.
    package enum Kind: String, Sendable, CaseIterable {
        case note
        /// The readings of a series in the span count nowhere. For a strike without a metric, see `strikes(_:at:)`.
        /// In a copy for another series, `link` is the id of the person's strike.
        case strike
        /// For a whole device, `link` is its id, and `place` is where it was.
        case deletion
        /// Readings of the past have arrived. `body` has the `importedSpans`.
        case `import`
        /// The pruner has dropped the readings of the span, for their age or for room.
        case retention
        /// `link` is the digest of a signed log, and `body` the log. Only a query by id reads that.
        case signature
        /// The alarms of a device or a place are not sent during the span. If it recurs, `link` is the id of its calendar.
        case work
        /// `link` is the id of the new device.
        case replacement
        /// `text` is the name of a chart, and `link` its address on the page.
        case view

        /// The kinds that Starling writes when readings come or go. They have room of their own, which no notes use up.
        package static let traces: Set<Kind> = [.deletion, .import, .retention]

        /// Whether an entry with the id of a stored one widens that.
        package var widens: Bool { self == .note || Self.traces.contains(self) }
    }

    /// The number and the extremes of the readings that an entry concerns.
    package struct Readings: Hashable, Sendable {
        package var count = 0
        package var low = Double.infinity
        package var high = -Double.infinity

        package init() {}

        package mutating func add(_ value: Double) {
            (count, low, high) = (count + 1, min(low, value), max(high, value))
        }
    }

    package var id: String
    package let kind: Kind
    package var device: DeviceID?
    package var metric: Metric?
    package var place: String?
    /// For a note, the address of its alarm.
    package var link: String?
    /// It is empty for an entry about one moment.
    package var span: Range<Instant>
    package var readings: Readings?
    /// The author, the time of writing, and the text or reason.
    package var remark: Alarm.Remark
    /// Who took the entry back. It stays on record.
    package var withdrawal: Alarm.Remark?

    /// For a strike, the `StruckReadings`. Without them it covers its whole span.
    package var body: [UInt8] = []

    package var importedSpans: ImportedSpans {
        get { ImportedSpans(body) }
        set { (body, span) = (newValue.bytes, newValue.whole?.span ?? span) }
    }

    package static let textBytesMax = 4_096
    /// The most traces in a store, the most other entries, and the most in one answer.
    package static let countMax = 500_000
    package static let answerMax = 10_000
    /// The microseconds between the times that a strike without a metric covers.
    package static let strikeStep: Int64 = 1_000_000

    package init(_ kind: Kind, _ remark: Alarm.Remark) {
        (self.kind, self.remark, span) = (kind, remark, remark.at..<remark.at)
        id = ""
    }

    package static func id(using random: inout some RandomNumberGenerator) -> String {
        HexText.text(of: withUnsafeBytes(of: random.next()) { Array($0) })
    }

    /// Whether this strike covers a reading of its device. A strike without a metric covers all series, but only at
    /// whole steps from its start, where a source has repeated values (docs/develop/decisions/0059).
    /// - Parameter value: As it is stored; nil for any.
    package func strikes(_ other: Metric, at time: Instant, value: Double? = nil) -> Bool {
        guard span.contains(time), body.isEmpty || StruckReadings(body).contains(value, at: time) else { return false }
        return metric.map { $0 == other } ?? time.microseconds(since: span.lowerBound).isMultiple(of: Self.strikeStep)
    }

    package var isRecurring: Bool { kind == .work && link != nil }

    /// Its device, or else the devices of its place.
    package var selector: Selector {
        if let device { return Selector(devices: [GlobPattern(literal: device.text)]) }
        return Selector(places: place.map { [Place($0)] } ?? [])
    }

    /// Whether it is about something in this place, about a place around it, or about the whole plant.
    package func concerns(_ place: Place, _ names: NameCatalogue) -> Bool {
        if let device {
            return place.contains(names.fittings.heir(of: device, at: span.lowerBound).flatMap { names[$0].place })
        }
        return self.place.map { place.contains($0) || Place($0).contains(place) } ?? true
    }
}

package struct JournalQuery: Hashable, Sendable {
    package var kinds: Set<JournalEntry.Kind>
    /// Selects the entries whose span meets `from..<to`.
    package var from = Instant.distantPast
    package var to = Instant.distantFuture
    package var device: DeviceID?
    /// Also selects the strikes that are about all series of a device.
    package var metric: Metric?
    package var id: String?
    package var author: String?
    package var withWithdrawn = false
    /// How many entries the answer leaves out at its start.
    package var offset = 0
    package var limit = JournalEntry.answerMax

    package init(_ kinds: JournalEntry.Kind..., in range: Range<Instant>? = nil) {
        self.kinds = Set(kinds)
        if let range { (from, to) = (range.lowerBound, range.upperBound) }
    }

    package func admits(_ entry: JournalEntry) -> Bool {
        kinds.contains(entry.kind) && entry.span.lowerBound < to && entry.span.upperBound >= from
            && (device == nil || entry.device == device) && (author == nil || entry.remark.by == author)
            && (metric == nil || entry.metric == metric || entry.metric == nil && entry.kind == .strike)
            && id ?? entry.id == entry.id && (withWithdrawn || entry.withdrawal == nil)
    }
}

/// Stores the journal. Deleting a device deletes its entries.
package protocol JournalStore: Sendable {
    /// Latest start first.
    func journal(_ query: JournalQuery) async throws(StoreError) -> [JournalEntry]

    /// See `JournalEntry.Kind.widens`.
    /// - Returns: false if the journal is full.
    func add(_ entry: JournalEntry) async throws(StoreError) -> Bool

    /// The first withdrawal stays.
    func withdraw(_ id: String, _ remark: Alarm.Remark) async throws(StoreError)
}

/// The part of `NodeService` that keeps records.
package protocol JournalService: Sendable {
    func journal(_ query: JournalQuery) async throws(StoreError) -> [JournalEntry]

    /// Gives the entry an id and stores it. A struck series learns anew what is usual.
    /// See also `JournalEntry.Kind.widens`.
    /// - Returns: nil if the journal is full.
    func add(_ entry: JournalEntry) async throws(StoreError) -> JournalEntry?

    func withdraw(_ entry: JournalEntry, by name: String) async throws(StoreError)

    /// Deletes readings of one series, and notes that in the audit.
    /// - Returns: their number.
    func delete(_ choice: ReadingChoice, by name: String) async throws(StoreError) -> Int
}
