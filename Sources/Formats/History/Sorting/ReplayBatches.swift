package import Telemetry

/// Cuts sorted readings into NDJSON bodies of `POST /data`, each with the time at which it is due.
package struct ReplayBatches: Sendable {
    package enum Pace: Hashable, Sendable {
        case unpaced
        /// The wait between two different times of the file.
        case interval(microseconds: Int64)
        /// How many times faster than recorded.
        case speed(Double)
    }

    package struct Batch: Sendable {
        package fileprivate(set) var body: [UInt8] = []
        /// Where each message starts. A message holds the adjacent readings of one device and time.
        package fileprivate(set) var messages: [(byte: Int, reading: Int)] = []
        package fileprivate(set) var readingsCount = 0
        /// Since the start of the replay.
        package fileprivate(set) var dueMicroseconds: Int64 = 0
    }

    private struct Names {
        let series: Int
        let device: Int
        let written: Series
    }

    /// About half a megabyte, which stays far below the node's 8 MiB and needs one disk sync.
    package static let readingsCountMax = 5000
    private static let readingsPerMessageMax = 256
    /// Readings that are due within this time share a request.
    private static let slackMicroseconds: Int64 = 10_000
    private static let dueMicrosecondsMax = 1e17
    /// Repeats are looked for among this many readings of one time.
    private static let comparedCountMax = 1 << 20

    /// The readings so far that differ in series, time or value, which is how many a store keeps.
    package private(set) var distinctCount = 0
    private var readings: SortedReadings
    private let names: [Names?]
    private let states: [Int: [Double: String]]
    private let pace: Pace
    private var firstTime: Int64?
    private var lastTime: Int64?
    private var timesCount = 0
    /// Each series' first reading at its latest time, and the further readings at `lastTime`.
    private var firsts: [HistoryReading?]
    private var further: Set<HistoryReading> = []

    /// - Parameters:
    ///   - series: By their numbers. The readings of a nil series are left out.
    ///   - states: The words for the values of each series.
    package init(_ readings: SortedReadings, series: [Series?], states: [[Double: String]] = [], pace: Pace = .unpaced)
    {
        self.states = Dictionary(uniqueKeysWithValues: zip(0..., states).filter { !$1.isEmpty })
        self.readings = readings
        self.pace = pace
        let numbers = Dictionary(zip(series, 0...)) { first, _ in first }
        let devices = Dictionary(zip(series.map { $0?.device }, 0...)) { first, _ in first }
        names = series.map { series in
            guard let series else { return nil }
            return Names(
                series: numbers[series] ?? 0, device: devices[series.device] ?? 0, written: series)
        }
        firsts = series.map { _ in nil }
    }

    package mutating func next() throws -> Batch? {
        var batch = Batch()
        var json = JSONWriter()
        var (device, messageEnd) = (-1, 0)
        func endLine() {
            json.endMessage()
            json.endLine()
        }
        while batch.readingsCount < Self.readingsCountMax, let reading = readings.first {
            if let names = names[reading.series] {
                let isLater = reading.microseconds != lastTime
                let due = due(reading.microseconds, isLater: isLater)
                if batch.readingsCount == 0 { batch.dueMicroseconds = due }
                guard due - batch.dueMicroseconds < Self.slackMicroseconds else { break }
                if isLater || names.device != device || batch.readingsCount == messageEnd {
                    if batch.readingsCount > 0 { endLine() }
                    batch.messages.append((json.count, batch.readingsCount))
                    json.beginMessage(of: names.written.device, at: reading.time)
                    (device, messageEnd) = (names.device, batch.readingsCount + Self.readingsPerMessageMax)
                }
                if let word = states[reading.series]?[reading.value] {
                    json.object { json in
                        json.member("type", names.written.metric.text)
                        json.member("state", word)
                    }
                } else {
                    json.write(names.written.metric, reading.value)
                }
                batch.readingsCount += 1
                count(HistoryReading(time: reading.time, value: reading.value, series: names.series), isLater: isLater)
            }
            try readings.removeFirst()
        }
        guard batch.readingsCount > 0 else { return nil }
        endLine()
        batch.body = json.bytes
        return batch
    }

    private func due(_ time: Int64, isLater: Bool) -> Int64 {
        let due: Double =
            switch pace {
            case .unpaced: 0
            case .interval(let step): Double(step) * Double(isLater ? timesCount : timesCount - 1)
            case .speed(let factor): Double(time - (firstTime ?? time)) / factor
            }
        return Int64(min(due, Self.dueMicrosecondsMax))
    }

    private mutating func count(_ reading: HistoryReading, isLater: Bool) {
        if isLater {
            (firstTime, lastTime) = (firstTime ?? reading.microseconds, reading.microseconds)
            timesCount += 1
        }
        if isLater && !further.isEmpty || further.count == Self.comparedCountMax { further = [] }
        if firsts[reading.series]?.microseconds != reading.microseconds {
            firsts[reading.series] = reading
            distinctCount += 1
        } else if firsts[reading.series] != reading, further.insert(reading).inserted {
            distinctCount += 1
        }
    }
}
