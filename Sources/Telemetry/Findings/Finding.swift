/// What is wrong, as data (docs/develop/decisions/0072).
///
/// One that is parsed from a reason may be cut short. Every number is therefore optional, and finite if present.
package struct Finding: Hashable, Sendable {
    /// Raw values are in the API: never rename.
    package enum Kind: String, CaseIterable, Sendable {
        /// The value is off its forecast or its level, on `side`. `hour` is set if that hour's usual value was used.
        case unexpected
        /// `value` is on `side` of `edge`, the most extreme value until then.
        case record
        /// The series has not returned, `seconds` after its alarm began.
        case lasting
        /// A new series is far from what other devices report.
        case unlikeOthers = "unlike_others"
        /// A trained model finds the value unusual.
        case unusual
        /// `value` is on `side` of `bound`. Without a side it is within `bounds`, but by less than the hysteresis.
        case limit
        /// The series is in the state `phrase`, which a limit names.
        case state
        /// A contact or a series of states shows a rare `value`.
        case rare
        /// The series, or the one of `metrics`, varies `times` as much as usual.
        case restless
        /// The series has had `value` for `seconds`.
        case stuck
        /// A counter that should rise does not.
        case stopped
        /// The series has been above `value`, or at or below it, for `seconds`.
        case staying
        /// The last day's mean is `distance` on `side` of the days before.
        case drift
        /// The day's quietest hour, which begins at `hour`, has had `value` instead of `before` since `date`.
        case baseLoad = "base_load"
        /// The quietest hour has moved week after week since `date`, from `before` to `value`.
        case creep
        /// A machine has started `value` times a day instead of `before` since `date`.
        case starts
        /// A machine has run for `value` seconds at a time instead of `before` since `date`.
        case runLength = "run_length"
        /// The peak that comes every day around `hour` has reached `value` instead of `before` since `date`.
        case routine
        /// The days have lacked their usual course since `date`, with a mean of `value` instead of `before`.
        case timetable
        /// The days' course has been `value` hours late since `date`, or early if that is negative.
        case late
        /// A series that keeps to the level `before` has been near `value` for hours.
        case shifted
        /// The series will pass `bound` to its `side` in about `seconds`, or has done so if that is 0.
        case forecast
        /// The series has `value`, on `side` of its `peers`, which have `expected`.
        case peers
        /// Likewise, but the series is one of several that are `apart` from their group. `group` or `metrics` names the others.
        case split
        /// The calibration of the sensor, and of further `peers`, is due on `date`. Without a date, the equipment has run
        /// `value` of the `bound` hours until its service, or the one of `metrics` cannot count them.
        case due
        case notANumber = "not_a_number"
        /// The one of `metrics` stays on `side` of its level.
        case offLevel = "off_level"
        /// The two `metrics` are both off their levels.
        case offTogether = "off_together"
        /// The two `metrics` no longer follow each other.
        case disagreement
        /// The one of `metrics` has `value`, where the device's others say `expected`.
        case context
        /// Nothing was heard for `seconds`, of a sender that reports every `interval`.
        case silence
        case offline
        case expired
        /// The devices of `group` fell silent together.
        case groupSilence = "group_silence"
        /// The devices of `group` became anomalous together. With `bound`, the worst of them broke that limit.
        case groupAnomaly = "group_anomaly"
        /// An unknown reason. `phrase` has its words if they are fit to show.
        case other
    }

    package enum Side: String, Sendable { case above, below }

    /// The devices of an incident.
    package struct Group: Hashable, Sendable {
        package var count: Int
        /// The first few.
        package var named: [DeviceID]
        /// The number of devices beyond the named ones.
        package var more = 0
        /// For an incident that ended before all were back: how many were, and of how many.
        package var back: Int?
        package var total: Int?

        package init(count: Int, named: [DeviceID], more: Int = 0, back: Int? = nil, total: Int? = nil) {
            (self.count, self.named, self.more, self.back, self.total) = (count, named, more, back, total)
        }
    }

    /// The English sentence for released clients and nodes. It is output only: decide by the other members.
    package var reason: String
    package var kind: Kind
    package var sign: AlarmSign
    /// That of the broken limit; nil if there is none.
    package var priority: AlarmPriority?
    package var side: Side?
    /// The value as the reason gives it, which may be rounded.
    package var value: Double?
    /// The broken bound of a limit.
    package var bound: Double?
    /// The one or two bounds of a limit that the value is not yet safely within.
    package var bounds: [Double] = []
    package var limitID: String?
    package var edge: Double?
    /// The usual figure, where `value` is a figure of the series' diary.
    package var before: Double?
    /// What the peers, or the device's other metrics, say.
    package var expected: Double?
    package var peers: Int?
    package var apart: Int?
    package var distance: Double?
    package var deviations: Double?
    package var times: Double?
    package var hour: Int?
    /// How long the state had lasted when the reason was written, or how far off a forecast was then.
    package var seconds: Double?
    /// The usual time between two readings, in seconds.
    package var interval: Double?
    package var metrics: [Metric] = []
    package var group: Group?
    package var phrase: String?
    /// Such as `2027-11-20`.
    package var date: String?
    /// The phrase in other languages; nil if a released node has worded it.
    package var translations: [Language: String]?
    /// The node that has noticed a trouble.
    package var observer: String?
    /// The number of stored anomalies in the episode.
    var readings: Int?
    /// The usual ranges, starting with the one that the series left.
    package var usual: [ClosedRange<Double>] = []
    /// The numbers are a counter's rise per hour.
    package var isRate = false
    /// The device's other metrics show nothing amiss.
    package var isUnconfirmed = false
    /// The value is only unusual. An alarm of a limit came before it, but it broke no limit of its own time.
    package var isWithinLimits = false
    /// The value is only unusual so far: it is beyond a limit on this side, whose `for` still runs.
    package var pendingSide: Side?
    package var isOverdue = false
    /// One series is silent while its device goes on.
    package var isOfSeries = false
    /// The alarm ended because its readings were deleted.
    package var isDeleted = false
    /// The alarm ended because its limit was removed.
    package var isUnwatched = false
    /// The alarm ended because its device was retired.
    package var isRetired = false

    package init(_ kind: Kind, _ sign: AlarmSign, _ reason: String, _ fill: (inout Finding) -> Void = { _ in }) {
        (self.kind, self.sign, self.reason) = (kind, sign, reason)
        fill(&self)
    }

    /// A finding that is nothing but words.
    package init(phrase: String, translations: [Language: String]? = [:]) {
        self.init(.other, .level, phrase) { ($0.phrase, $0.translations) = (phrase, translations) }
    }

    package static func unknown(by model: ModelID = .none) -> Finding {
        Finding(.other, .level, "") { $0.classify(by: model) }
    }

    /// Whether a value is beyond the bound that was broken; nil without such a bound, and for a state that has no level.
    package func isBroken(by value: Double) -> Bool? {
        let level = StateWord.level(of: value)
        guard priority != nil, let side, let bound, !StateWord.isCode(level) else { return nil }
        return side == .above ? level > bound : level < bound
    }

    /// Takes what the formats of releases say in the model's name.
    mutating func classify(by model: ModelID) {
        priority = AlarmLimit.priority(of: model)
        sign = priority != nil ? .limit : model.name == "device-watch" ? .together : sign
    }

    package func phrase(in language: Language) -> String? {
        guard let translations else { return phrase.map { language(sentences: $0) } }
        return translations[language] ?? phrase
    }
}
