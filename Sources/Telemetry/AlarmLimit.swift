/// Operator-defined bounds, or forbidden states, for the matching metrics on a set of devices.
package struct AlarmLimit: Hashable, Sendable {
    /// A URL-safe name chosen by the operator.
    package let id: String
    /// The name of a metric or of a family, or a pattern for either.
    package let metric: Metric
    package let devices: GlobPattern
    /// The limit covers only the devices in this place or below it.
    package let place: String?
    /// The lower bound, if any.
    package let low: Double?
    /// The upper bound, if any.
    package let high: Double?
    /// The states that break the limit. A limit has either these or bounds.
    package let states: [String]
    /// Each state by the numbers that can stand for it.
    private let stateByNumber: [Double: String]
    /// How far a value must return inside the bounds to clear the alarm. Nil means 5 % of the series' usual range.
    package let hysteresis: Double?
    /// The on-delay: how long a value must be out of bounds before it alarms, in microseconds.
    package let patience: Int64
    package let priority: AlarmPriority
    @Indirect package private(set) var clauses = LimitClauses()
    /// Nil for a limit that always applies, and for any that `LimitIndex.limits(of:)` has not given.
    @IndirectOptional package internal(set) var rests: Rests?

    package static let countMax = 50_000
    package static let idBytesMax = 64
    package static let patienceUsual: Int64 = 60_000_000
    package static let patienceMax: Int64 = 7 * 86_400_000_000

    package init(
        id: String, metric: Metric, devices: GlobPattern = .all, place: String? = nil, low: Double?, high: Double?,
        states: [String] = [], hysteresis: Double? = nil,
        patience: Int64 = patienceUsual, priority: AlarmPriority = .medium, clauses: LimitClauses = LimitClauses()
    ) {
        self.id = id
        self.metric = metric
        self.devices = devices
        self.place = place
        self.low = low
        self.high = high
        self.states = states
        let numbers = states.flatMap { [(StateWord.number(of: $0), $0), (StateWord.code(of: $0), $0)] }
        stateByNumber = Dictionary(numbers) { first, _ in first }
        self.hysteresis = hysteresis
        self.patience = clauses.circumstance?.device == nil ? patience : max(patience, Circumstance.newsLag)
        self.priority = priority
        self.clauses = clauses
    }

    package func with(_ clauses: LimitClauses) -> AlarmLimit {
        var limit = self
        limit.clauses = clauses
        return limit
    }

    /// Unlike a comparison of `rests` with nil, it copies nothing.
    package var canRest: Bool { _rests.hasValue }

    package func applies(at time: Instant) -> Bool {
        !canRest || rests?.spans(around: time...time).span(containing: time) == nil
    }

    /// Whether the text is a valid ID: letters, digits, `-`, `.` and `_`, but not only dots, which URL paths lose.
    package static func isID(_ text: String) -> Bool {
        let isSafe = text.utf8.allSatisfy { byte in
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "."), UInt8(ascii: "_"):
                true
            default: false
            }
        }
        return isSafe && (1...idBytesMax).contains(text.utf8.count) && !text.utf8.allSatisfy { $0 == UInt8(ascii: ".") }
    }

    /// A state without an opposite breaks no bound, and does not end the alarm of one.
    package func holds(_ value: Double) -> Bool {
        guard states.isEmpty else { return stateByNumber[value] == nil }
        let value = StateWord.level(of: value)
        return StateWord.isCode(value) || value >= low ?? -.infinity && value <= high ?? .infinity
    }

    package func isAbove(_ value: Double) -> Bool {
        let value = StateWord.level(of: value)
        return value > high ?? .infinity && !StateWord.isCode(value)
    }

    /// The states as one text, for the store and the data folder.
    package var storedStates: String { states.joined(separator: "\n") }

    package static func states(stored: String) -> [String] {
        stored.utf8.split(separator: UInt8(ascii: "\n")).map { String(decoding: $0, as: UTF8.self) }
    }

    /// Whether the value has returned inside the breached bound by at least the hysteresis.
    /// - Parameter usual: The series' mean and range. The default hysteresis is at most half the distance to the mean,
    ///   so the alarm clears for a contact that rests on the bound.
    package func isBack(_ value: Double, fromAbove: Bool, usual: (mean: Double, width: Double)) -> Bool {
        guard holds(value), let bound = fromAbove ? high : low else { return holds(value) }
        let value = StateWord.level(of: value)
        guard !StateWord.isCode(value) else { return false }
        let toMean = max(0, fromAbove ? bound - usual.mean : usual.mean - bound)
        let margin = hysteresis ?? min(Self.hysteresisPart * usual.width, toMean / 2)
        // Cap the margin so that the midpoint of close bounds still clears the alarm.
        return abs(value - bound) >= min(margin, ((high ?? .infinity) - (low ?? -.infinity)) / 2)
    }

    private static let hysteresisPart = 0.05

    package func finding(_ value: Double) -> Finding {
        Finding(.limit, .limit, "") {
            ($0.limitID, $0.priority) = (id, priority)
            if let state = stateByNumber[value] {
                ($0.kind, $0.phrase, $0.reason) = (
                    .state, state, "\(ReasonText.statePrefix)\(state) of the limit \(id)"
                )
                return
            }
            let value = StateWord.level(of: value)
            $0.value = value.isFinite ? value : nil
            $0.side = isAbove(value) ? .above : value < low ?? -.infinity ? .below : nil
            if let side = $0.side, let bound = side == .above ? high : low {
                ($0.bound, $0.reason) = (bound, ReasonText.breach(value, side, id, bound))
            } else {
                $0.bounds = [low, high].compactMap(\.self)
                let bounds = $0.bounds.map(Self.short).joined(separator: " to ")
                $0.reason = "\(Self.short(value)) is not back within the limit \(id) of \(bounds) yet"
            }
        }
    }

    /// Formats a number for display: 8, not 8.0.
    package static func short(_ value: Double) -> String {
        abs(value) < 1e15 && value == value.rounded() ? "\(Int64(value))" : "\(value)"
    }

    // MARK: Verdicts

    /// The model ID in verdicts on readings that breach this limit. Released nodes read the priority from its name.
    package var model: ModelID { ModelID(name: Self.modelPrefix + priority.name, version: 1) }

    /// The score of a breach. It exceeds all model scores and grows with priority and distance, so that an alarm's
    /// highest-scoring reading shows its most severe cause.
    package func score(_ value: Double) -> Double {
        let level = StateWord.level(of: value)
        let distance = holds(value) ? 0 : max(0, level - (high ?? .infinity), (low ?? -.infinity) - level)
        let scale = max(1, abs(high ?? 0), abs(low ?? 0))
        return Self.scoreMin + Self.scoreStep * (Double(2 * priority.rawValue) + 1 - scale / (scale + distance))
    }

    private static let scoreMin = 0.997
    private static let scoreStep = 0.0005
    private static let modelPrefix = "limit-"

    /// For a row without a finding.
    /// - Returns: nil if the model ID does not denote a limit.
    package static func priority(of model: ModelID) -> AlarmPriority? {
        guard model.name.utf8.starts(with: modelPrefix.utf8) else { return nil }
        return AlarmPriority.allCases.first { modelPrefix + $0.name == model.name }
    }
}
