package import Ports
package import Telemetry

/// The query parameters `place`, `device_kind`, `label` and `q`, which select devices and series by their names.
package struct NameFilter: Sendable {
    private let names: NameCatalogue
    private let selector: Selector
    private let words: [[UInt8]]
    /// The result for each text seen so far, because places, metrics and labels repeat on thousands of devices.
    private var wordsIn: [String: UInt64] = [:]

    /// - Returns: nil if the query selects everything.
    package init?(_ query: Query, names: NameCatalogue) throws(Problem) {
        func given(_ name: String) -> String? { query.text(name).flatMap { $0.isEmpty ? nil : $0 } }
        self.names = names
        words = (given("q") ?? "").split(whereSeparator: \.isWhitespace).map { SearchText.folded(String($0)) }
        guard words.count <= HTTPLimits.searchWordsMax else {
            throw .badParameter("q", "must have at most \(HTTPLimits.searchWordsMax) words")
        }
        var labels: [LabelKey: String?] = [:]
        if let text = given("label") {
            guard let pair = LabelText.pair(text) else { throw .badParameter("label", "must be key=value, or a key") }
            labels = [pair.key: pair.value]
        }
        selector = Selector(
            places: given("place").map { [Place($0)] }, kind: given("device_kind").map(EquipmentKind.init),
            labels: labels)
        if selector == Selector(), words.isEmpty { return nil }
        guard names.isKnown else { throw .namesUnread }
    }

    /// Whether a device without any names can match, by its id or its metrics.
    package var matchesUnnamed: Bool { !words.isEmpty }

    /// Whether the device matches, by itself or together with one of its metrics.
    package mutating func accepts(_ device: DeviceID, _ metrics: some Sequence<Metric>) -> Bool {
        var found = SeriesSelection()
        select(device, metrics, into: &found)
        return !found.isEmpty
    }

    package mutating func select(
        _ device: DeviceID, _ metrics: some Sequence<Metric>, into found: inout SeriesSelection
    ) {
        guard selector.covers(names.subject(device)) else { return }
        let own = names[device]
        var missing: UInt64 = (1 << words.count) - 1
        for text in [device.text, own.name, own.place, own.kind] { strike(text, from: &missing) }
        for (key, value) in own.labels { strike("\(key)=\(value)", from: &missing) }
        guard missing != 0 else {
            found.devices.insert(device)
            return
        }
        for metric in metrics {
            var left = missing
            strike(metric.text, from: &left)
            strike(own.metrics[metric]?.name, from: &left)
            if left == 0 { found.series.insert(Series(device: device, metric: metric)) }
        }
    }

    /// Clears the bit of each word that occurs in the text.
    private mutating func strike(_ text: String?, from missing: inout UInt64) {
        guard missing != 0, let text else { return }
        if let known = wordsIn[text] { return missing &= ~known }
        let folded = SearchText.folded(text)
        var found: UInt64 = 0
        for (bit, word) in words.enumerated() where SearchText.occurs(word, in: folded) { found |= 1 << bit }
        if wordsIn.count < HTTPLimits.searchTextsKeptMax { wordsIn[text] = found }
        missing &= ~found
    }
}

extension Problem {
    package static let namesUnread = Problem.retryLater(
        .storeUnavailable, "this node has not yet read the names from the store: retry this request later",
        seconds: HTTPLimits.retryAfterSeconds)
}
