import Detection
import HTTPServer
import HTTPTypes
import Ports
import Telemetry

/// `GET /alarms/{id}/related`: the series of the same device, group and place that moved most around the alarm's start.
extension Handlers {
    private static let relatedPoints = 400
    /// How far back the interval of the alarm's series is measured, in microseconds.
    private static let intervalSpan: Int64 = 86_400_000_000

    func getRelated(_ call: Call) async throws -> Answer {
        let limit = try call.query().integer("limit", in: 1...HTTPLimits.relatedSeriesMax) ?? HTTPLimits.relatedDefault
        let id = try Self.alarmID(of: call)
        let alarm = try await asking { () async throws(StoreError) in try await node.alarm(id) }
        guard let alarm else { throw Self.unknownAlarm }
        let episode = alarm.alert.episode
        let moment = episode.limitBrokenSince ?? episode.start
        let devices =
            episode.kind.isOfDevice
            ? [episode.series.device] : await node.alarmList.detailed([alarm]).first?.members ?? []
        let (span, split) = Movement.window(around: moment, interval: try await interval(of: episode, until: moment))
        let (candidates, isCut) = try await neighbours(of: devices, metric: episode.series.metric, during: span)
        var moved: [(series: Series, movement: Movement)] = []
        for series in candidates where series != episode.series {
            try Task.checkCancellation()
            let range = Range(series: series, from: span.lowerBound, to: span.upperBound)
            let points = try await unlessDeleted { try await chart(of: range, points: Self.relatedPoints) } ?? []
            if let movement = Movement(points.map { ($0.time, $0.value) }, split: split, moment: moment) {
                moved.append((series, movement))
            }
        }
        moved.sort { ($1.movement.score, $0.series) < ($0.movement.score, $1.series) }
        var json = JSONWriter()
        let names = node.names
        json.array(moved.prefix(limit)) { json, one in
            json.object { json in
                json.member("device_id", one.series.device.text)
                json.member("type", one.series.metric.text)
                json.writeSeriesNames(names[one.series.device], one.series.metric)
                json.member("score", one.movement.score)
                json.member("moved_at", one.movement.time.description)
                json.member("before", one.movement.before)
                json.member("after", one.movement.after)
                json.member("from", span.lowerBound.description)
                json.member("to", span.upperBound.description)
            }
        }
        var answer = Answer(json: json, headers: [.cacheControl: "no-store"])
        if isCut { answer.headers[.truncated] = "\(candidates.count)" }
        return answer
    }

    private func interval(of episode: AnomalyEpisode, until moment: Instant) async throws -> Int64 {
        guard episode.kind.isOfDevice else { return 0 }
        let range = Range(series: episode.series, from: moment.advanced(byMicroseconds: -Self.intervalSpan), to: moment)
        let times = (try await unlessDeleted { try await page(of: range, limit: Self.relatedPoints) } ?? []).map(\.time)
        let steps = zip(times.dropFirst(), times).map { $0.microseconds(since: $1) }.sorted()
        return steps.isEmpty ? 0 : steps[steps.count / 2]
    }

    /// The devices' own series, the metric on their peers, and the series of their places. If they are too many, these
    /// three share the room, and series that had an alarm come first.
    private func neighbours(of devices: [DeviceID], metric: Metric, during span: Swift.Range<Instant>) async throws -> (
        all: [Series], isCut: Bool
    ) {
        let (names, most) = (node.names, HTTPLimits.relatedSeriesMax)
        let own = Set(devices.prefix(most))
        let (labels, places) = (Set(own.compactMap { names.peers[$0] }), Set(own.compactMap { names.places[$0] }))
        let near = Set(names.places.filter { other in places.contains { $0.contains(other.value) } }.map(\.key))
        let peers = Set(labels.isEmpty ? [] : names.peers.filter { labels.contains($0.value) }.map(\.key))
        let query = AlarmQuery(from: span.lowerBound, to: span.upperBound, kind: .anomaly, limit: most)
        let alarms = try await asking { () async throws(StoreError) in
            try await node.alarmList.alarms(query, in: Set(Alarm.State.allCases))
        }
        let alarmed = Set(alarms.map(\.alert.episode.series))
        let alarmedDevices = Set(alarmed.map(\.device))
        var (ranked, isCut) = ([(rank: Int, series: Series)](), false)
        for (group, isWhole) in [
            (own, true), (peers.subtracting(own).subtracting(near), false), (near.subtracting(own), true),
        ] {
            var found: [Series] = []
            let order = group.intersection(alarmedDevices).sorted() + group.subtracting(alarmedDevices).sorted()
            for device in order.prefix(most) where found.count <= most {
                let row = try await asking { () async throws(StoreError) in try await node.fleet.device(device) }
                found += (row?.metrics ?? []).filter { isWhole || $0 == metric }.map {
                    Series(device: device, metric: $0)
                }
            }
            isCut = isCut || order.count > most
            ranked += (found.filter(alarmed.contains) + found.filter { !alarmed.contains($0) }).enumerated().map {
                ($0, $1)
            }
        }
        return (ranked.sorted { $0.rank < $1.rank }.prefix(most).map(\.series), isCut || ranked.count > most)
    }
}
