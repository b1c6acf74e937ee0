package import Ports
package import Telemetry

/// What a fitting needs of a node, whether a request or the `Fitter` takes its next step.
package struct FittingErrands: Sendable {
    private let fleet: any FleetService
    private let readings: any LatestService
    private let records: any JournalService

    package init(_ node: any NodeService) { (fleet, readings, records) = (node.fleet, node.readings, node.records) }

    /// A row has the time of storing, by which a spare's last reading on the shelf can seem to follow its fitting. The
    /// sensor's owner knows when that reading came.
    package func newSensor(_ device: DeviceID, fittedAt time: Instant) async throws(StoreError) -> DeviceRow? {
        guard var row = try await fleet.device(device) else { return nil }
        guard row.lastHeard > time, !row.isRetired else { return row }
        var query = LatestQuery()
        (query.all, query.device, query.since) = (true, device, time.advanced(byMicroseconds: 1))
        // The answer also has the series that have only fallen silent since.
        let metrics = await readings.latest(query).devices.flatMap(\.metrics)
        if !metrics.contains(where: { !$0.isSilent || $0.time > time }) { row.lastHeard = time }
        return row
    }

    /// Puts the fitting's line into the log, unless it is there.
    /// - Parameter remark: That of a request, which also replaces a line with another time.
    package func log(_ record: FittingRecord, _ remark: Alarm.Remark? = nil) async throws(StoreError) {
        var query = JournalQuery(.replacement)
        (query.device, query.withWithdrawn) = (record.fitting.old, remark == nil)
        let lines = try await records.journal(query).filter(record.isTold)
        guard remark != nil || lines.isEmpty, let entry = record.line(missingIn: lines, remark) else { return }
        for line in lines { try await records.withdraw(line, by: entry.remark.by) }
        _ = try await records.add(entry)
    }
}
