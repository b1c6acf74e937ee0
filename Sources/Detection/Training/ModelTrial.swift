package import Telemetry

/// Compares a candidate model with the active one on held-out readings.
///
/// Each sampled series is split in time: the first part is for training and the last is held out. Both models then
/// score every series from its start, and their alarms on the held-out part are counted.
package struct ModelTrial: Hashable, Sendable {
    /// Readings of one series, in the order of their times.
    package struct Sample: Hashable, Sendable {
        package let series: Series
        package let times: [Instant]
        package let values: [Double]

        /// - Precondition: as many times as values.
        package init(series: Series, times: [Instant], values: [Double]) {
            precondition(times.count == values.count, "\(times.count) times for \(values.count) values")
            self.series = series
            self.times = times
            self.values = values
        }

        var heldBackFrom: Int { values.count - values.count / ModelTrial.heldBackPart }
    }

    /// The last 1/n of each series is held out.
    static let heldBackPart = 4
    /// Maximum training readings for a candidate, taken equally from the end of each series' training part.
    package static let readingsCountMax = 16_384
    /// Number of recent readings per series loaded for training: most of a day at one reading a minute.
    package static let seriesReadings = 1_024
    /// Minimum training readings. A candidate needs at least as many as the first model had.
    package static let readingsCountMin = DetectorTrainer.readingsCount

    package let candidate: Model
    /// The number of held-out readings, and the alarms on them from the candidate and from the active model, if any.
    package let heldBack: Int
    package let alarms: Int
    package let alarmsBefore: Int?
    package let budget: Double

    /// Share of the held-back readings that the candidate calls anomalies; nil if none were held back.
    package var alarmRate: Double? { heldBack > 0 ? Double(alarms) / Double(heldBack) : nil }
    package var alarmRateBefore: Double? {
        heldBack > 0 ? alarmsBefore.map { Double($0) / Double(heldBack) } : nil
    }

    /// Maximum alarms for the candidate: the active model's plus the budget, rounded up. Nil (unlimited) without an
    /// active model, since any model is better than none.
    package var alarmsAllowed: Int? {
        alarmsBefore.map { $0 + Int((budget * Double(heldBack)).rounded(.up)) }
    }

    /// Whether the candidate's extra alarms stay within the budget.
    package var isAccepted: Bool { alarmsAllowed.map { alarms <= $0 } ?? true }

    /// Trains a detector and evaluates it.
    ///
    /// - Parameters:
    ///   - states: Those of the sampled series. Their diaries train the forest of cycles.
    ///   - id: The candidate's ID.
    ///   - budget: The allowed false alarm rate.
    ///   - seed: The same samples and seed give the same candidate.
    /// - Returns: nil if the training parts hold fewer than `readingsCountMin` finite readings.
    package init?(
        training samples: [Sample], states: [DetectorState] = [], id: ModelID, serving: Model?,
        budget: Double = Detector.falseAlarmBudget,
        seed: UInt64
    ) {
        let share = max(1, Self.readingsCountMax / max(1, samples.count))
        var trainer = DetectorTrainer(limit: Self.readingsCountMax)
        for sample in samples {
            for index in (0..<sample.heldBackFrom).suffix(share) {
                trainer.append(sample.values[index], at: sample.times[index], series: sample.series)
            }
        }
        guard trainer.count >= Self.readingsCountMin else { return nil }
        let trained = trainer.train(name: id.name, version: id.version, seed: seed)
            .with(CycleForest(training: states, seed: seed))
        self.init(trying: .detector(trained), on: samples, serving: serving, budget: budget)
    }

    /// Evaluates an existing model, such as an imported one.
    package init(
        trying candidate: Model, on samples: [Sample], serving: Model?, budget: Double = Detector.falseAlarmBudget
    ) {
        self.candidate = candidate
        self.budget = budget
        heldBack = samples.reduce(0) { $0 + $1.values.count - $1.heldBackFrom }
        alarms = Self.alarms(of: candidate, on: samples)
        alarmsBefore = serving.map { Self.alarms(of: $0, on: samples) }
    }

    private static func alarms(of model: Model, on samples: [Sample]) -> Int {
        var alarms = 0
        for sample in samples {
            var state = DetectorState()
            for (index, (time, value)) in zip(sample.times, sample.values).enumerated() {
                let found = model.unusualness(of: value, at: time, state: &state)
                if index >= sample.heldBackFrom, Detector.result(score: found.score) == .anomaly { alarms += 1 }
            }
        }
        return alarms
    }
}
