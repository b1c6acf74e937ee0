import Telemetry

/// The results of replaying a recorded device.
package struct DeviceFindings: Hashable, Sendable {
    package let name: String
    package let quiet: QuietTime
    /// The results for each metric.
    package let series: [SeriesFindings]
    /// Device-level alarms: silences and disagreeing metrics.
    package let alarms: [ReplayedAlarm]

    package init(name: String, quiet: QuietTime, series: [SeriesFindings], alarms: [ReplayedAlarm] = []) {
        self.name = name
        self.quiet = quiet
        self.series = series
        self.alarms = alarms
    }

    /// - Parameters:
    ///   - alarms: The alarms of the unmodified recordings.
    ///   - trials: The replays with injected faults.
    init(_ device: RecordedDevice, alarms: [ReplayedAlarm], trials: [(recording: Int, trial: FaultTrial)]) {
        let unusual = alarms.filter { $0.kind != .silence }
        let series = zip(device.recordings, device.metrics).enumerated().map { index, one in
            SeriesFindings(
                name: one.0.name, interval: one.0.interval, quiet: one.0.quiet,
                alarms: alarms.filter { $0.kind == .unusual && $0.metric == one.1 },
                faults: trials.filter { $0.recording == index }.map {
                    FaultOutcome($0.trial, without: unusual.filter { $0.kind == .disagreement || $0.metric == one.1 })
                })
        }
        self.init(
            name: device.name, quiet: device.quiet, series: series, alarms: alarms.filter { $0.kind != .unusual })
    }

    /// Alarms of one kind that begin where nothing is known to be wrong.
    package func falseAlarms(_ kind: ReplayedAlarm.Kind) -> [ReplayedAlarm] {
        alarms.filter { $0.kind == kind && quiet.contains($0.start) }
    }
}

/// The results of replaying one recording.
package struct SeriesFindings: Hashable, Sendable {
    package let name: String
    /// The usual time between two readings, in microseconds.
    package let interval: Int64
    package let quiet: QuietTime
    /// The alarms in the order they were sent.
    package let alarms: [ReplayedAlarm]
    package let faults: [FaultOutcome]

    package init(name: String, interval: Int64, quiet: QuietTime, alarms: [ReplayedAlarm], faults: [FaultOutcome] = [])
    {
        self.name = name
        self.interval = interval
        self.quiet = quiet
        self.alarms = alarms
        self.faults = faults
    }

    /// Alarms that begin where nothing is known to be wrong.
    package var falseAlarms: [ReplayedAlarm] { alarms.filter { quiet.contains($0.start) } }

    /// Time spent in alarm outside known events, in microseconds.
    package var quietInAlarm: Int64 {
        alarms.reduce(0) { sum, alarm in
            let end = max(alarm.start, alarm.end ?? quiet.span.upperBound)
            return sum + quiet.length(within: alarm.start...end)
        }
    }
}

/// The result of one injected fault.
package struct FaultOutcome: Hashable, Sendable {
    package let fault: InsertedFault
    /// Whether an alarm starts during the fault, at a reading that starts none in the unmodified recording.
    package let isFound: Bool
    /// Applies to lasting faults only. See `FaultTrial`.
    package let isOpenAtEnd: Bool
    package let isOverSoon: Bool
    /// From the first faulty reading to the message, in microseconds; nil if the fault was not found.
    package let delay: Int64?
    /// Whether the same span of the unmodified recording holds the start of an alarm.
    package let isHitByChance: Bool

    package init(
        fault: InsertedFault, isFound: Bool, isOpenAtEnd: Bool, isOverSoon: Bool, delay: Int64? = nil,
        isHitByChance: Bool = false
    ) {
        self.fault = fault
        self.isFound = isFound
        self.isOpenAtEnd = isOpenAtEnd
        self.isOverSoon = isOverSoon
        self.delay = delay
        self.isHitByChance = isHitByChance
    }

    /// - Parameter alarms: The alarms of the unmodified recording.
    init(_ trial: FaultTrial, without alarms: [ReplayedAlarm]) {
        let known = Set(alarms.map(\.start))
        let told = trial.alarms.filter { !known.contains($0.start) }.map(\.told).min()
        self.init(
            fault: trial.fault, isFound: told != nil, isOpenAtEnd: trial.isOpenAtEnd, isOverSoon: trial.isOverSoon,
            delay: told?.microseconds(since: trial.span.lowerBound),
            isHitByChance: known.contains(where: trial.span.contains))
    }
}
