package import Telemetry

/// Reads alarms and their deliveries.
package protocol AlarmSource: Sendable {
    /// Up to `limit` alerts that are active or ended at or after `time`, latest start first. The limit leaves out
    /// ended ones first.
    func alerts(endedSince time: Instant, limit: Int) async throws(StoreError) -> [Alert]

    /// Up to `query.limit` matching alarms, latest start first.
    func alarms(_ query: AlarmQuery) async throws(StoreError) -> [Alarm]

    /// Up to `limit` pending deliveries to `targets` created after `time`, oldest first.
    func pendingDeliveries(
        to targets: [String], after time: Instant, limit: Int
    ) async throws(StoreError) -> [AlertDelivery]

    /// The deliveries of these alerts in any state, without their bodies.
    func deliveries(of alerts: [AlertID]) async throws(StoreError) -> [AlertDelivery]

    /// Up to `limit` acknowledged or shelved alarms that are active or ended at or after `time`.
    func handledAlarms(endedSince time: Instant, limit: Int) async throws(StoreError) -> [Alarm]
}

extension AlarmSource {
    /// Up to `limit` shelvings of individual devices in force at `time`, latest end first.
    package func shelvings(at time: Instant, limit: Int) async throws(StoreError) -> [Shelving] {
        var query = AlarmQuery(limit: .max)
        query.shelvedAt = time
        let all = try await alarms(query).compactMap { alarm -> Shelving? in
            guard let remark = alarm.shelved, let until = alarm.shelvedUntil else { return nil }
            return Shelving(device: alarm.alert.episode.series.device, since: remark.at, until: until, remark: remark)
        }
        return Array(all.sorted { ($1.until, $0.device) < ($0.until, $1.device) }.prefix(max(0, limit)))
    }
}

/// Stores alerts, operator actions and pending deliveries.
package protocol AlertStore: AlarmSource {
    /// Stores a change in one transaction. An existing alert is merged with its row (`Alert.joined`) and keeps its fate
    /// and operator actions; its `rev` increases as `Alarm.rev` says. An existing delivery has its
    /// state, attempts, times, receipt and trouble updated unless it is finished. Deliveries in `known` are never inserted. Each call also
    /// deletes a batch of expired rows.
    /// - Returns: the newly inserted deliveries.
    func record(_ change: AlertChange) async throws(StoreError) -> Set<AlertDelivery.Key>

    /// Applies an operator's action (`Alarm.after`) and writes an audit row, in one transaction. `unshelve` applies to
    /// all shelved alarms of the device.
    func act(_ act: AlarmAct, on alarm: AlertID) async throws(StoreError) -> AlarmAnswer

    /// Adds the `acts` of these alarms that the store lacks (`Alarm.take`), each with its audit row.
    func keep(actsOf alarms: [Alarm]) async throws(StoreError)

    /// Writes an audit row for an operator's decision about a device.
    func note(_ decision: AuditRow.Decision, of device: DeviceID, reason: String) async throws(StoreError)

    /// Up to `limit` fleet incidents overlapping `from..<to`, latest start first, filtered by device and metric if
    /// given.
    func incidents(_ query: AnomalyQuery) async throws(StoreError) -> [Alert]

    /// Counts only the pending deliveries created after `time`.
    func queue(of target: String, after time: Instant) async throws(StoreError) -> ReceiverQueue

    /// The flock's key for signing links. The first proposal becomes the key.
    func linkKey(proposing key: String) async throws(StoreError) -> String
}

/// Stores the faults of watched series: each time that a limit was broken or such a series fell silent
/// (docs/develop/decisions/0042).
///
/// A fault is stored without an end. It ends with the first stored reading after its start that shows it to be over.
package protocol FaultStore: Sendable {
    /// Adds faults. One with a known id replaces it if its score is higher, and is then new again.
    func note(faults: [AnomalyEpisode]) async throws(StoreError)

    /// Up to `query.limit` matching faults that began in the query's range, latest start first.
    func faults(_ query: AnomalyQuery) async throws(StoreError) -> [AnomalyEpisode]

    /// The alerts that ended before `time`, although the last message that one of these targets got says otherwise.
    func alerts(lackingEndFor targets: [String], endedBefore time: Instant, limit: Int) async throws(StoreError)
        -> [Alert]

    /// Up to `limit` faults that no alarm has taken yet, highest score first.
    func newFaults(limit: Int, skipping count: Int) async throws(StoreError) -> [AnomalyEpisode]

    /// Records that alarms have taken these faults. Each call also deletes a batch of expired ones.
    func markTaken(_ faults: [AnomalyEpisode], at time: Instant) async throws(StoreError)
}

/// Alert retention periods, shared by all stores.
package enum AlertRetention {
    /// How long an alert is kept after it ends, in microseconds. An inspector may ask for the last thirteen months.
    package static let alertsKept: Int64 = 430 * 86_400_000_000
    /// How long a fault is kept after an alert has taken it, in microseconds.
    package static let faultsKept: Int64 = 30 * 86_400_000_000
    /// How long a delivery is kept after it is created and after its alert has ended, in microseconds.
    package static let deliveriesKept: Int64 = 7 * 86_400_000_000
    /// How long a numbered delivery is kept after a later one is created, in microseconds.
    package static let supersededKept: Int64 = 3_600_000_000
    /// Maximum number of expired rows of each kind that one call deletes.
    package static let forgottenMax = 1_000
}
