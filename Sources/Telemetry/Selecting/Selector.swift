/// The key of a device's label, such as `vendor`.
package struct LabelKey: ByteName {
    package static let utf8CountMax = 64
    package let text: String

    package init(unchecked text: String) {
        self.text = text
    }
}

/// Says "these series" for limits, roles, mutes, work, rules, people, keys and queries (docs/develop/decisions/0063).
///
/// A series must fit every part that is given, and one choice of each list. So nil selects all, and an empty list none.
package struct Selector: Hashable, Sendable {
    /// What a selector can know of a device.
    package struct Subject: Sendable {
        package let device: DeviceID
        package var place: Place?
        package var kind: EquipmentKind?
        package var labels: [LabelKey: String] = [:]
        /// Texts that count like the id. Whoever grants a right gives none, because people can change them.
        package var aliases: [String] = []

        package init(_ device: DeviceID, in place: Place? = nil, of kind: EquipmentKind? = nil) {
            (self.device, self.place, self.kind) = (device, place, kind)
        }
    }

    /// Which metrics the name `t` stands for.
    package enum Reach: Hashable, Sendable {
        case itself
        /// Also `t[1]`.
        case family
        /// Also `t[1]`, and the words among their numbers: `t.state` and `t.state[1]`.
        case states
    }

    package let devices: [GlobPattern]?
    /// Each place includes those below it.
    package let places: [Place]?
    package let kind: EquipmentKind?
    /// A nil value asks only for the key.
    package let labels: [LabelKey: String?]
    package let metrics: [GlobPattern]?
    let reach: Reach

    package init(
        devices: [GlobPattern]? = nil, places: [Place]? = nil, kind: EquipmentKind? = nil,
        labels: [LabelKey: String?] = [:], metrics: [GlobPattern]? = nil, reach: Reach = .family
    ) {
        self.devices = devices
        self.places = places
        self.kind = kind
        self.labels = labels
        self.metrics = metrics
        self.reach = reach
    }

    package func covers(_ metric: Metric, of subject: Subject) -> Bool { covers(subject) && covers(metric) }

    package func covers(_ subject: Subject) -> Bool {
        let isNamed = devices?.contains {
            $0.matches(subject.device.text) || subject.aliases.contains(where: $0.matches)
        }
        guard isNamed ?? true, covers(place: subject.place), kind == nil || kind == subject.kind else { return false }
        return labels.allSatisfy { key, wanted in subject.labels[key].map { $0 == wanted ?? $0 } ?? false }
    }

    package func covers(place: Place?) -> Bool { places?.contains { $0.contains(place ?? .whole) } ?? true }

    package func covers(_ metric: Metric) -> Bool {
        guard let metrics else { return true }
        var isCovered = false
        metric.forEachName(withStates: reach == .states) { name, needed in
            isCovered = isCovered || reach.includes(needed) && metrics.contains { $0.matches(name.text) }
        }
        return isCovered
    }

    /// Whether some id, place and metric fit both selectors as they are spelled.
    package func overlaps(_ other: Selector) -> Bool {
        func meet<Choice>(_ own: [Choice]?, _ others: [Choice]?, _ fit: (Choice, Choice) -> Bool) -> Bool {
            guard let own, let others else { return (own ?? others)?.isEmpty != true }
            return own.contains { one in others.contains { fit(one, $0) } }
        }
        return meet(devices, other.devices) { $0.overlaps($1) } && meet(metrics, other.metrics) { $0.overlaps($1) }
            && meet(places, other.places) { $0.contains($1) || $1.contains($0) }
    }
}

extension Selector.Reach {
    func includes(_ other: Selector.Reach) -> Bool { self == other || self == .states || other == .itself }
}

extension Metric {
    /// Visits each name that can stand for this metric, with the reach that it needs for that.
    @inline(__always) func forEachName(withStates: Bool, _ visit: (Metric, Selector.Reach) -> Void) {
        visit(self, .itself)
        if let family { visit(family, .family) }
        guard withStates, let origin = StateWord.origin(of: self) else { return }
        visit(origin, .states)
        if let family = origin.family { visit(family, .states) }
    }
}
