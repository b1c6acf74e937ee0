/// The classification of a reading. Raw values are in the log and the store, so never renumber them.
@usableFromInline package enum ScoreResult: UInt8, Sendable, CaseIterable {
    case normal = 0
    case anomaly = 1
    /// The metric has no model yet.
    case learning = 2
    /// No owner could be reached in time. The reading is still stored.
    case unscored = 3

    package var name: String {
        switch self {
        case .normal: "normal"
        case .anomaly: "anomaly"
        case .learning: "learning"
        case .unscored: "unscored"
        }
    }

    package init?(name: String) {
        guard let result = Self.allCases.first(where: { $0.name == name }) else { return nil }
        self = result
    }
}

/// Identifies a model version as `name@version`. An id is never reused for other parameters. Names compare as bytes,
/// because most are metric names.
package struct ModelID: Hashable, Comparable, Sendable, CustomStringConvertible {
    package let name: String
    package let version: UInt32

    package init(name: String, version: UInt32) {
        self.name = name
        self.version = version
    }

    /// The ID used for readings that no model scored.
    package static let none = ModelID(name: "none", version: 0)

    /// The ID in verdicts on series of words.
    package static let states = ModelID(name: "states", version: 1)

    package var description: String { self == .none ? "none" : "\(name)@\(version)" }

    package static func == (lhs: Self, rhs: Self) -> Bool {
        lhs.version == rhs.version && ByteOrder.areEqual(lhs.name, rhs.name)
    }

    package func hash(into hasher: inout Hasher) {
        ByteOrder.hash(name, into: &hasher)
        hasher.combine(version)
    }

    /// By name, then by version.
    package static func < (lhs: Self, rhs: Self) -> Bool {
        ByteOrder.areEqual(lhs.name, rhs.name)
            ? lhs.version < rhs.version : ByteOrder.precedes(lhs.name, rhs.name)
    }
}

/// The verdict on one reading.
package struct Verdict: Hashable, Sendable {
    /// Equal if the reasons are, so that a verdict equals itself after its way through the log.
    private indirect enum Why: Hashable {
        case found(Finding)
        /// The formats of readings hold only the reason. It is parsed when somebody asks.
        case stored(String)

        var reason: String {
            switch self {
            case .found(let finding): finding.reason
            case .stored(let reason): reason
            }
        }

        static func == (lhs: Self, rhs: Self) -> Bool { lhs.reason == rhs.reason }
        func hash(into hasher: inout Hasher) { hasher.combine(reason) }
    }

    /// From 0 to 1, higher is more anomalous, with the alarm threshold at 0.5. 0 for `learning` and `unscored`.
    package let score: Double
    package let model: ModelID
    package let result: ScoreResult
    /// Whether the reading was history, or not newer than the last of its series. The live feed leaves it out.
    package var isLate: Bool
    private var why: Why?

    /// - Parameter reason: cut to `reasonUTF8CountMax` bytes.
    package init(result: ScoreResult, score: Double, model: ModelID, isLate: Bool, reason: String? = nil) {
        self.result = result
        self.score = score
        self.model = model
        self.isLate = isLate
        why = reason.map { .stored(Self.bounded($0)) }
    }

    /// The verdict with this finding, if there is one.
    package func with(_ finding: Finding?) -> Verdict {
        guard var finding else { return self }
        var verdict = self
        finding.reason = Self.bounded(finding.reason)
        verdict.why = .found(finding)
        return verdict
    }

    /// What is wrong. Nil if nothing is, or if that is unknown.
    package var finding: Finding? {
        switch why {
        case .found(let finding): finding
        case .stored(let reason): Finding(parsing: reason, by: model)
        case nil: nil
        }
    }

    package var reason: String? { why?.reason }

    /// The priority of the limit that has judged the reading; nil if none has.
    package var priority: AlarmPriority? {
        if case .found(let finding) = why { finding.priority } else { AlarmLimit.priority(of: model) }
    }

    /// Maximum length of a reason in bytes, enough for one sentence.
    package static let reasonUTF8CountMax = 200

    /// The reason, cut to `reasonUTF8CountMax` bytes.
    package static func bounded(_ reason: String) -> String {
        guard reason.utf8.count > reasonUTF8CountMax else { return reason }
        var short = reason
        while short.utf8.count > reasonUTF8CountMax { short.removeLast() }
        return short
    }

    /// Whether the reading is in a rare state, or in one that a limit names.
    package var namesState: Bool { model == .states || finding?.kind == .state }

    package static let learning = Verdict(result: .learning, score: 0, model: .none, isLate: false)
    package static let unscored = Verdict(result: .unscored, score: 0, model: .none, isLate: false)

    /// Confidence in the result, from 0 at the alarm threshold to 1 at either end of the score range.
    package var confidence: Double {
        Self.confidence(result: result, score: score)
    }

    package static func confidence(result: ScoreResult, score: Double) -> Double {
        switch result {
        case .normal, .anomaly: min(1, abs(score - 0.5) * 2)
        case .learning, .unscored: 0
        }
    }
}

/// A shadow model's score for a reading. It is stored beside the verdict and raises no alarm.
package struct ShadowScore: Hashable, Sendable {
    package let reading: Reading
    package let model: ModelID
    /// From 0 to 1, with the alarm threshold at 0.5.
    package let score: Double

    package init(_ reading: Reading, model: ModelID, score: Double) {
        self.reading = reading
        self.model = model
        self.score = score
    }
}

/// Verdicts of a batch, in its order, as columns; `models[modelIndices[i]]` judged reading i.
package struct VerdictBatch: Hashable, Sendable {
    package private(set) var results: [ScoreResult] = []
    package private(set) var scores: [Double] = []
    package private(set) var isLate: [Bool] = []
    package private(set) var modelIndices: [UInt16] = []
    package private(set) var models: [ModelID] = []
    /// Anomaly reasons by reading index. The map is sparse because few readings have a reason.
    package private(set) var reasons: [Int: String] = [:]

    package init() {}

    package init(reserving count: Int) {
        results.reserveCapacity(count)
        scores.reserveCapacity(count)
        isLate.reserveCapacity(count)
        modelIndices.reserveCapacity(count)
    }

    package init(repeating verdict: Verdict, count: Int) {
        results = .init(repeating: verdict.result, count: count)
        scores = .init(repeating: verdict.score, count: count)
        isLate = .init(repeating: verdict.isLate, count: count)
        modelIndices = .init(repeating: 0, count: count)
        models = [verdict.model]
        if let reason = verdict.reason { for index in 0..<count { reasons[index] = reason } }
    }

    /// - Precondition: the columns are equally long and every index is within `models`. Decoders check first.
    package init(
        results: [ScoreResult], scores: [Double], isLate: [Bool], modelIndices: [UInt16], models: [ModelID],
        reasons: [Int: String] = [:]
    ) {
        precondition(
            results.count == scores.count && scores.count == isLate.count && isLate.count == modelIndices.count,
            "verdict columns of different lengths")
        precondition(modelIndices.allSatisfy { $0 < models.count }, "a model index beyond \(models.count) models")
        precondition(reasons.keys.allSatisfy(results.indices.contains), "reason index out of range")
        self.results = results
        self.scores = scores
        self.isLate = isLate
        self.modelIndices = modelIndices
        self.models = models
        self.reasons = reasons
    }

    package static let modelsCountMax = Int(UInt16.max)

    package var count: Int { results.count }

    package subscript(index: Int) -> Verdict {
        Verdict(
            result: results[index], score: scores[index], model: models[Int(modelIndices[index])],
            isLate: isLate[index], reason: reasons.isEmpty ? nil : reasons[index])
    }

    package mutating func append(_ verdict: Verdict) {
        let model = modelIndex(of: verdict.model)
        if let reason = verdict.reason { reasons[count] = reason }
        results.append(verdict.result)
        scores.append(verdict.score)
        isLate.append(verdict.isLate)
        modelIndices.append(model)
    }

    /// Adds the verdicts `range` of another batch.
    package mutating func append(_ range: Range<Int>, of other: VerdictBatch) {
        let shift = count - range.lowerBound
        for (index, reason) in other.reasons where range.contains(index) { reasons[index + shift] = reason }
        results.append(contentsOf: other.results[range])
        scores.append(contentsOf: other.scores[range])
        isLate.append(contentsOf: other.isLate[range])
        var renumbered = [UInt16?](repeating: nil, count: other.models.count)
        for index in range { modelIndices.append(modelIndex(at: index, of: other, &renumbered)) }
    }

    /// Replaces the verdict at each index with the one at the same position in `places`, if the other batch has that place.
    /// - Returns: How many were replaced.
    package mutating func set(_ indices: [UInt32], to places: ArraySlice<UInt32>, of other: VerdictBatch) -> Int {
        var (renumbered, count) = ([UInt16?](repeating: nil, count: other.models.count), 0)
        for (own, place) in zip(indices, places) where place < other.count {
            let (index, place) = (Int(own), Int(place))
            (modelIndices[index], count) = (modelIndex(at: place, of: other, &renumbered), count + 1)
            (results[index], scores[index]) = (other.results[place], other.scores[place])
            isLate[index] = other.isLate[place]
            if !other.reasons.isEmpty || !reasons.isEmpty { reasons[index] = other.reasons[place] }
        }
        return count
    }

    package func slice(_ range: Range<Int>) -> VerdictBatch {
        if range == 0..<count { return self }
        var slice = VerdictBatch()
        slice.append(range, of: self)
        return slice
    }

    /// - Parameter renumbered: By the other batch's model indices. With it, each model is looked up only once.
    @inline(__always) private mutating func modelIndex(
        at index: Int, of other: VerdictBatch, _ renumbered: inout [UInt16?]
    ) -> UInt16 {
        let old = Int(other.modelIndices[index])
        if let known = renumbered[old] { return known }
        let new = modelIndex(of: other.models[old])
        renumbered[old] = new
        return new
    }

    /// Finds or adds a model. A batch has only a few, one per metric, so a linear search from the end is fastest.
    private mutating func modelIndex(of model: ModelID) -> UInt16 {
        for index in models.indices.reversed() where models[index] == model { return UInt16(index) }
        precondition(models.count < Self.modelsCountMax, "more than \(Self.modelsCountMax) models in one batch")
        models.append(model)
        return UInt16(models.count - 1)
    }
}
