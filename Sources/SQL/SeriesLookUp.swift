import Ports
package import Telemetry

/// The lookup of a series' ID by name, shared by the writer and the readers.
package enum SeriesLookUp {
    package static let sql = """
        SELECT series.id FROM devices JOIN series ON series.device = devices.id
        WHERE devices.name = $1 AND series.metric = $2
        """

    package static func knownID<Connection: SQLConnection>(
        of series: Series, _ connection: Connection
    ) throws(Connection.Fault) -> Int64? {
        try connection.int64(sql, [.text(series.device.text), .text(series.metric.text)])
    }

    package static func id<Connection: SQLConnection>(of series: Series, _ connection: Connection) throws(Connection
        .Fault)
        -> Int64
    {
        guard let id = try knownID(of: series, connection) else {
            throw connection.fault(
                StoreError(.unknownSeries, "no reading of \(series.metric) by \(series.device) was ever stored"))
        }
        return id
    }
}
