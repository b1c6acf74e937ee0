import ServiceLifecycle
import Telemetry

/// Reports a run's progress: as one continually overwritten line on a terminal, otherwise as a line every few seconds.
package struct ProgressReporter: Service {
    package static let terminalPeriodMicroseconds: Int64 = 500_000
    package static let plainPeriodMicroseconds: Int64 = 5_000_000

    private let ledger: FleetLedger
    private let clock: any FleetClock
    private let total: Int?
    /// The terminal's width, or nil if the output is not a terminal.
    private let columns: Int?
    private let write: @Sendable (String) -> Void

    package init(
        ledger: FleetLedger, clock: any FleetClock, total: Int?, columns: Int?,
        write: @escaping @Sendable (String) -> Void
    ) {
        self.ledger = ledger
        self.clock = clock
        self.total = total
        self.columns = columns
        self.write = write
    }

    /// Returns only when the run is asked to stop.
    package func run() async {
        let period = columns != nil ? Self.terminalPeriodMicroseconds : Self.plainPeriodMicroseconds
        var previous = ledger.counts
        var moment = clock.now()
        while true {
            let next = moment.advanced(byMicroseconds: period)
            guard await clock.pause(until: next) else { break }
            let now = clock.now()
            let counts = ledger.counts
            let line = ProgressLine.text(
                counts, previous: previous, seconds: Double(now.microseconds - moment.microseconds) / 1e6,
                total: total, lastError: ledger.lastError)
            let bar = StepBar.bar(counts.sent, of: total)
            // Truncate the line, because a wrapped one could not be overwritten.
            write(
                columns.map { "\r\u{1B}[K" + TextColumns.prefix(bar + line, columns: max(20, $0 - 1)) } ?? line + "\n")
            previous = counts
            moment = now
        }
        if columns != nil { write("\r\u{1B}[K") }
    }
}
