import HTTPServer
import HTTPTypes
import Plant
import Ports
import Telemetry

/// `POST /devices/{id}/replace`: lets a new sensor take over.
struct PostReplace {
    let handlers: Handlers

    private var view: PlaceView? { handlers.node as? PlaceView }
    /// A sensor without a place does not exist in a place's view.
    private var node: any NodeService { view?.node ?? handlers.node }

    func answer(_ call: Call) async throws -> Answer {
        let old = try Handlers.device(of: call)
        let body = try await handlers.journalBody(call, ["note", "at", "metrics"], #"{"by":"28ff641e"}"#)
        var request = try request(for: old, body)
        let remark = try handlers.remark("note", isNeeded: false, by: nil, in: body, call)
        let (errands, known) = (FittingErrands(node), try await handlers.node.fleet.device(old))
        let time = request.at ?? node.names.fittings.exit(of: old)?.at ?? node.receiptTime()
        let spare = try await errands.newSensor(request.new, fittedAt: time)
        guard known != nil || view?.has(old) != false && !node.names.fittings.lineage(of: old).isEmpty else {
            throw Problem.notFound("there is no such device: /devices lists the known ones")
        }
        request.firstReading = try await firstReading(of: spare, from: .distantPast)
        if let start = request.firstReading {
            request.haveOverlapped = try await firstReading(of: known, from: start.advanced(byMicroseconds: 1)) != nil
        }
        var fitting: Fitting?
        let draft = try await handlers.plant.change(by: remark.by) { draft in
            try permit(request, draft)
            fitting = try request.enter(in: &draft, seeing: [known, spare].compactMap(\.self))
            draft.isVouchedFor = true
        }
        if !draft.isDryRun, let fitting, let record = draft.plant.record(of: fitting.key) {
            for device in draft.movedSensors { _ = try await node.actions.relearn(device, nil, by: remark.by) }
            try await errands.log(
                record, Alarm.Remark(by: remark.by, at: max(draft.time, fitting.entered), note: remark.note))
        }
        var json = JSONWriter()
        let isVisible = view?.has(draft.plant.names.places[request.new]) ?? true
        json.write(namesOf: request.new, in: isVisible ? draft.plant.names : NameCatalogue())
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    private func request(for old: DeviceID, _ body: JSONObject) throws(Problem) -> Replacement {
        guard let new = try body.device("by"), new != old else {
            throw JSONObject.bad("by", "must be the id of the new device")
        }
        var request = Replacement(old, by: new)
        request.at = try body.instant("at")
        guard request.at.map(handlers.recordableTimes.contains) ?? true else {
            throw JSONObject.bad("at", "must be after 1970 and at most a year ahead")
        }
        guard let pairs = try body.object("metrics") else { return request }
        for name in pairs.names {
            guard pairs.names.count <= Replacement.metricsMax, let from = Metric(name), let to = try pairs.metric(name)
            else {
                throw JSONObject.bad(
                    "metrics", #"must be up to \#(Replacement.metricsMax) pairs such as {"temperature":"TempC"}"#)
            }
            request.metrics[from] = to
        }
        return request
    }

    /// A person of some places may take a sensor that has no place and no limit, but not what that has measured elsewhere.
    private func permit(_ request: Replacement, _ draft: PlantDraft) throws(Problem) {
        guard let view else { return }
        let names = draft.plant.names
        let (place, last) = (names.places[request.new], names.fittings[request.new].last)
        guard view.has(names.places[request.old]),
            view.has(place) || place == nil && last?.old ?? request.old == request.old
        else { throw .otherPlaces }
        if place == nil, !draft.plant.limits(naming: request.new).isEmpty { throw .otherPlaces }
        let known = last?.old == request.old ? last : nil
        let from = known.flatMap { draft.plant.record(of: $0.key) }.map { $0.place.map(Place.init) } ?? place
        guard let at = request.at, at < min(known?.at ?? draft.time, draft.time), !view.has(from),
            known?.isSpare == true || request.haveOverlapped
        else { return }
        throw Problem(
            kind: .conflict,
            detail:
                "this sensor has earlier readings from elsewhere: leave out `at`, or ask somebody who has all places")
    }

    private func firstReading(of row: DeviceRow?, from: Instant) async throws(StoreError) -> Instant? {
        guard let row else { return nil }
        var times: [Instant] = []
        for metric in row.metrics.prefix(Replacement.metricsMax) {
            let series = Series(device: row.device, metric: metric)
            times += try await node.archive.history(of: series, from: from, to: .distantFuture, after: nil, limit: 1)
                .map(\.time)
        }
        return times.min()
    }
}
