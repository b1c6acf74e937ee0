/// What Starling does with a series. Raw values are stored and in the API.
package enum SeriesRole: String, CaseIterable, Sendable {
    /// Stored, and judged by limits and by what was learned.
    case watched
    /// Stored, and judged by limits alone.
    case stored
    case dropped

    /// The model in the verdicts on a series that is only stored.
    package static let storedModel = ModelID(name: "stored", version: 1)
}

/// A role that a person gave to all series that match two patterns.
package struct RoleRule: Hashable, Sendable {
    package static let countMax = 256

    package let devices: GlobPattern
    package let metrics: GlobPattern
    package let role: SeriesRole

    package init(devices: GlobPattern, metrics: GlobPattern, role: SeriesRole) {
        self.devices = devices
        self.metrics = metrics
        self.role = role
    }

    package var selector: Selector { Selector(devices: [devices], metrics: [metrics]) }

    /// The order of precedence: the rule that spells out more comes first.
    package static func precedes(_ one: RoleRule, _ other: RoleRule) -> Bool {
        (other.length, one.devices.text, one.metrics.text) < (one.length, other.devices.text, other.metrics.text)
    }

    private var length: Int { (devices.text + metrics.text).utf8.count { $0 != UInt8(ascii: "*") } }
}

/// The roles, valid ranges and holdings of all series. A person's choice for one series wins over a rule, and a rule over a preset.
package struct SeriesRoles: Hashable, Sendable {
    private struct Given: Hashable, Sendable {
        var chosen: SeriesRole?
        var preset: SeriesRole?
        var valid: ValidRange?
        var holding: Holding?
    }

    private var given = DeviceMap<[Metric: Given]>()
    /// Sorted by `RoleRule.precedes`.
    package var rules: [RoleRule] = [] {
        didSet {
            guard rules != oldValue else { return }
            ranks = SelectorIndex()
            for (rank, rule) in rules.enumerated() { ranks.add(rank, for: rule.selector) }
        }
    }
    private var ranks = SelectorIndex<Int>()

    /// The number of series with a holding.
    package private(set) var holdingsCount = 0

    package init() {}

    package var isEmpty: Bool { given.isEmpty && rules.isEmpty }

    package mutating func set(chosen: SeriesRole?, preset: SeriesRole?, of series: Series) {
        change(series) { ($0.chosen, $0.preset) = (chosen, preset) }
    }

    package mutating func set(valid: ValidRange?, of series: Series) { change(series) { $0.valid = valid } }

    package mutating func set(holding new: Holding?, of series: Series) {
        holdingsCount += (new == nil ? 0 : 1) - (holding(of: series) == nil ? 0 : 1)
        change(series) { $0.holding = new }
    }

    package func holding(of series: Series) -> Holding? {
        holdingsCount == 0 ? nil : given[series.device]?[series.metric]?.holding
    }

    private mutating func change(_ series: Series, _ body: (inout Given) -> Void) {
        var own = given.removeValue(forKey: series.device) ?? [:]
        body(&own[series.metric, default: Given()])
        if own[series.metric] == Given() { own[series.metric] = nil }
        if !own.isEmpty { given[series.device] = own }
    }

    package func validRange(of series: Series) -> ValidRange? {
        given.isEmpty ? nil : given[series.device]?[series.metric]?.valid
    }

    package func role(of series: Series) -> SeriesRole {
        guard !isEmpty else { return .watched }
        let own = given[series.device]?[series.metric]
        return own?.chosen ?? ruled(series) ?? own?.preset ?? .watched
    }

    /// The role that a person has given, by name or by a rule.
    package func chosenRole(of series: Series) -> SeriesRole? {
        given[series.device]?[series.metric]?.chosen ?? ruled(series)
    }

    private func ruled(_ series: Series) -> SeriesRole? {
        guard !rules.isEmpty else { return nil }
        var first: Int?
        ranks.forEach(covering: series.metric, of: .init(series.device)) { first = min($0, first ?? $0) }
        return first.map { rules[$0].role }
    }
}
