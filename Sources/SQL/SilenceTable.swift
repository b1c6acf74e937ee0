package import Ports
package import Telemetry

extension SQLStore {
    /// Writes in several transactions, so that other writers do not wait for all rows.
    package func note(_ silences: [Silence], ended: [SilenceEnd]) async throws(StoreError) -> [Series] {
        var unknown: [Series] = []
        var (begun, over) = (silences[...], ended[...])
        while !begun.isEmpty || !over.isEmpty {
            let part = begun.prefix(SQLLimits.flushRowsPerTransaction)
            // Write the ends after all starts, since they may refer to silences in this call.
            let ends = part.count < begun.count ? [] : over.prefix(SQLLimits.flushRowsPerTransaction)
            unknown += try await notePart(part, ended: ends)
            begun = begun.dropFirst(part.count)
            over = over.dropFirst(ends.count)
        }
        return unknown
    }
}

/// A silence as both stores select it. Their searches differ because their indexes do.
package enum SilenceTable {
    /// The addition that stores `Silence.Cause`.
    package static let causes = (
        table: "silences", column: "cause", script: "ALTER TABLE silences ADD COLUMN cause bigint NOT NULL DEFAULT 0"
    )

    package static let columns = """
        devices.name, series.metric, silences.start, silences.noticed, silences.ended, silences.value,
            silences.usual_interval, silences.cause, silences.heard
        """

    package static func row(_ row: some SQLRow) -> Silence {
        Silence(
            series: row.series(0, 1), start: row.time(2), noticed: row.time(3), end: row.timeIfAny(4),
            value: row.double(5), usualInterval: row.int64(6), cause: row.enumeration(7) ?? .pause,
            heard: row.timeIfAny(8))
    }
}
