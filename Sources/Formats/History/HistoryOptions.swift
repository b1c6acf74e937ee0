package import Telemetry

/// What the user says about files of readings. The reader finds whatever is not set.
package struct HistoryOptions: Sendable {
    /// Replay and training take one metric, and read `time,value` files by position, in UTC and with decimal points.
    package enum Purpose: Sendable { case importing, replay, training }
    package enum DateOrder: String, CaseIterable, Sendable { case dmy, mdy, ymd }
    package enum DecimalMark: String, CaseIterable, Sendable { case point, comma }

    package let purpose: Purpose
    /// Selects one of several devices, or names the only one.
    package var device: DeviceID?
    /// Selects one of several metrics, or names the only one.
    package var metric: Metric?
    /// The sheet of a workbook.
    package var sheet: String?
    package var separator: UInt8?
    package var decimalMark: DecimalMark?
    package var dateOrder: DateOrder?
    package var zone: FileZone?
    /// The machine's zone, unless that is UTC. Times without a zone could then be in either.
    package var machineZone: String?
    /// Whether the zone holds although rows in the hour of a change of clocks speak against it.
    package var skipsBadRows = false
    /// Numbers that a logger writes in place of a missing value.
    package var missingValues: [Double] = []
    /// Readings outside this span are skipped.
    package var span = Instant.distantPast...Instant.distantFuture

    // Columns are given by their name or their number, from 1.
    package var timeColumns: [String] = []
    package var deviceColumn: String?
    package var metricColumn: String?
    /// Each is `COLUMN` or `COLUMN=METRIC`.
    package var valueColumns: [String] = []
    package var tagColumns: [String] = []
    package var ignoredColumns: [String] = []

    /// Whether the user has said which metric gets the values.
    package var namesMetrics: Bool { metric != nil || valueColumns.contains { $0.contains("=") } }

    package init(for purpose: Purpose) { self.purpose = purpose }
}

/// A reason to skip a line or to stop reading a file.
package struct HistoryProblem: Error, Hashable, Sendable, CustomStringConvertible {
    package let line: Int?
    package let reason: String

    init(line: Int? = nil, _ reason: String) {
        self.line = line
        self.reason = reason
    }

    package var description: String { line.map { "line \($0): \(reason)" } ?? reason }
}

/// One reading of a file.
package struct HistoryReading: Hashable, Sendable, BitwiseCopyable {
    package let microseconds: Int64
    package let value: Double
    /// The series' number in the `SeriesCatalog`.
    package let series: Int

    package init(time: Instant, value: Double, series: Int) {
        microseconds = time.microseconds
        self.value = value
        self.series = series
    }

    package var time: Instant { Instant(microseconds: microseconds) }
}
