import Core
import Detection
import Distributed
import Platform
package import Ports
package import Telemetry

/// Local and remote requests served from this owner's memory.
extension Scoring {
    /// The newest reading of every series of the slots that are open here.
    package distributed func latest(_ call: LatestCall) async throws -> LatestReply { answer(call).page }

    private func answer(_ call: LatestCall) -> LatestReply {
        if call.known == changes { return .unchanged(version: changes) }
        let builder = LatestBuilder(
            query: call.query, now: clock.instant, inactiveAfter: inactiveAfter, shown: shown, models: models)
        if FleetRows.answers(call.query) {
            let kind = call.query.all ? 1 : 0
            var rows = fleetRows[kind].take() ?? FleetRows()
            defer { fleetRows[kind] = rows }
            return rows.reply(by: builder, version: changes) { index in
                slots[index].series.map { ($0, !slots[index].awaitsRows) }
            }
        }
        let asked = call.query.slots?.map { slots[Int($0.number)] } ?? slots.all
        let rows = builder.rows(from: asked.lazy.compactMap(\.series))
        return LatestReply(
            devices: rows.devices,
            warm: SlotSet(asked.lazy.filter { $0.series != nil && !$0.awaitsRows }.map(\.slot)),
            version: changes, validFor: rows.validFor)
    }

    /// How long the fleet's rows are kept after the last query, in microseconds.
    private static let fleetRowsKept: Int64 = 30_000_000

    func forgetUnaskedRows() {
        let line = clock.instant.advanced(byMicroseconds: -Self.fleetRowsKept)
        for kind in fleetRows.indices where fleetRows[kind].map({ $0.askedAt < line }) == true { fleetRows[kind] = nil }
    }

    /// Fetches all pages of `latest`. Paging keeps each reply within one message.
    /// - Parameter known: the cached reply, if it has not expired.
    package nonisolated func wholeLatest(_ query: LatestQuery, known: LatestReply?) async throws -> LatestReply {
        let call = LatestCall(query: query, known: known?.version)
        // A local call needs no paging.
        if let whole = await whenLocal({ $0.answer(call) }) { return whole }
        return try await call.wholeReply { try await self.latest($0) }
    }

    package distributed func forecasts(_ call: ForecastCall) async throws -> ForecastReply {
        let rest = slots.filled.flatMap { slots[$0].forecasts }.dropFirst(call.page * ForecastReply.countMax)
        return ForecastReply(Array(rest.prefix(ForecastReply.countMax)))
    }

    package distributed func outlook(_ call: ForecastCall) async throws -> WithFindings<ForecastReply> {
        WithFindings(try await forecasts(call))
    }

    /// True if this node has scored any reading of the device, even if none is stored yet.
    package distributed func knows(_ device: DeviceID) async throws -> Flag {
        Flag(!slots[Int(Slot(of: device).number)].metrics(of: device).isEmpty)
    }

    /// Drops the state of a device deleted at `time` and ignores readings that it sent earlier.
    package distributed func forget(_ device: DeviceID, at time: Instant) async throws {
        forget(Tombstone(device: device, time: time), isNews: true)
    }

    /// Records that an operator restored a hidden device.
    package distributed func show(_ device: DeviceID) async throws {
        shown.show(device, at: clock.instant, inactiveAfter: inactiveAfter)
        if retired.devices.remove(device) != nil { slots[Int(Slot(of: device).number)].askForRows() }
        noteChange(in: Int(Slot(of: device).number))
        // A full list of restored devices drops its oldest, whatever that one's slot.
        if shown.isFull { fleetRows = [nil, nil] }
    }

    /// Applies an operator's feedback to a device's state.
    package distributed func learn(_ call: FeedbackCall) async throws -> FeedbackReply {
        let slot = Int(Slot(of: call.device).number)
        noteChange(in: slot)
        let outcome = slots[slot].take(call.lesson, of: call.device, call.metric, at: clock.instant)
        // Flush the state before replying, so that a crash does not undo the feedback.
        if outcome == .done { _ = await settle() }
        return FeedbackReply(outcome)
    }

    package distributed func adopt(_ call: DetectorCall) async throws -> FeedbackReply {
        let slot = Int(Slot(of: call.series.device).number)
        guard slots[slot].adopt(call.detector, struck: call.struck, for: call.series) else { return FeedbackReply(nil) }
        noteChange(in: slot)
        _ = await settle()
        return FeedbackReply(.done)
    }

    /// - Returns: Whether this node has the series' slot, and has saved it.
    package distributed func retract(_ call: RetractionCall) async throws -> Flag {
        Flag(await Deriving.retract(call.retraction, on: self))
    }

    package distributed func conditions(_ call: ConditionCall) async throws -> ConditionReply {
        ConditionReply(SeriesConditions(of: call.series, names, at: clock.instant) { slot(of: $0) })
    }

    package distributed func cueNews(_ call: LiveCall) async throws -> CueReply {
        CueReply(cues.reports(since: call.cursor ?? 0, countMax: CueReply.countMax))
    }

    package distributed func news(_ call: LiveCall) async throws -> LiveNews {
        LiveNews(try await changes(call), turns: feed.turns(since: call.cursor))
    }

    /// The readings scored here since the call's cursor.
    package distributed func changes(_ call: LiveCall) async throws -> LiveReply {
        feed.changes(since: call.cursor, now: clock.moment) {
            slots[Int(Slot(of: $0.device).number)].complete(&$0, &models)
        }
    }

    package var devicesCount: Int { slots.devicesCount }
    package distributed func tally() async throws -> SeriesTally { SeriesTally(slots.statuses.map(\.seriesCount)) }

    /// Whether any slot still holds state to hand over.
    package var hasStates: Bool { !slots.filled.isEmpty }
}
