package import Ports
package import Telemetry

/// What a log is made from, besides the plant. The services of a node explain each member.
package protocol LogSource: Sendable {
    var time: Instant { get }
    var localClock: LocalClock { get }

    func devices(after: DeviceID?, limit: Int) async throws(StoreError) -> [DeviceRow]
    func firstReading(of series: Series, in range: Range<Instant>) async throws(StoreError) -> Instant?
    func usual(of series: Series, at time: Instant) async throws(StoreError) -> Usual
    func fill(_ log: DayLog, from series: Series) async throws(StoreError) -> DayLog
    func alarms(_ query: AlarmQuery) async throws(StoreError) -> [Alarm]
    func journal(_ query: JournalQuery) async throws(StoreError) -> [JournalEntry]
    func audit(limit: Int) async throws(StoreError) -> [AuditRow]
}

struct NodeRecords: LogSource {
    let node: any NodeService

    var time: Instant { node.intake.receiptTime() }
    var localClock: LocalClock { node.archive.localClock }

    func devices(after: DeviceID?, limit: Int) async throws(StoreError) -> [DeviceRow] {
        try await node.fleet.devices(after: after, limit: limit)
    }

    func firstReading(of series: Series, in range: Range<Instant>) async throws(StoreError) -> Instant? {
        try await node.archive.firstReading(of: series, in: range)
    }

    func usual(of series: Series, at time: Instant) async throws(StoreError) -> Usual {
        try await node.archive.usual(of: series, from: time, to: time)
    }

    func fill(_ log: DayLog, from series: Series) async throws(StoreError) -> DayLog {
        try await node.archive.fill(log, from: series)
    }

    func alarms(_ query: AlarmQuery) async throws(StoreError) -> [Alarm] {
        try await node.alarmList.alarms(query, in: Set(Alarm.State.allCases))
    }

    func journal(_ query: JournalQuery) async throws(StoreError) -> [JournalEntry] {
        try await node.records.journal(query)
    }

    func audit(limit: Int) async throws(StoreError) -> [AuditRow] { try await node.fleet.audit(limit: limit) }
}
