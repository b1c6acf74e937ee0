import Core
import Detection
import Ports
import Telemetry
package import Transport

/// The calls between nodes. Never change the numbers: nodes of different versions rely on them.

extension Scoring: WireActor {
    package static var wireCalls: [WireCall<Scoring>] {
        let placeholder = Owner(name: "", incarnation: 0)
        let series = Series(device: DeviceID(unchecked: "-"), metric: Metric(unchecked: "-"))
        let retraction = Retraction(of: series, through: .epoch, remaining: nil)
        let empty = ScoreCall(origin: LogID(high: 0, low: 0), writer: WriterID(0), number: CallNumber(0))
        return [
            WireCall(1, "score") { _ = try await $0.score(empty) },
            WireCall(2, "forget") { try await $0.forget(DeviceID(unchecked: "-"), at: .epoch) },
            WireCall(3, "latest") { _ = try await $0.latest(LatestCall(query: LatestQuery())) },
            WireCall(4, "knows") { _ = try await $0.knows(DeviceID(unchecked: "-")) },
            WireCall(5, "changes") { _ = try await $0.changes(LiveCall(cursor: nil)) },
            WireCall(6, "pull") { _ = try await $0.pull(PullCall(by: placeholder, [])) },
            WireCall(7, "offer") { try await $0.offer(OfferCall(by: placeholder, SlotSet())) },
            WireCall(8, "show") { try await $0.show(DeviceID(unchecked: "-")) },
            WireCall(9, "learn") {
                _ = try await $0.learn(FeedbackCall(.accept, device: DeviceID(unchecked: "-"), metric: nil))
            },
            WireCall(10, "offline") { _ = try await $0.offline(OfflineCall([])) },
            WireCall(11, "forecasts") { _ = try await $0.forecasts(ForecastCall(page: 0)) },
            WireCall(12, "compare") { try await $0.compare(CompareCall([])) },
            WireCall(13, "peerAlarms") { _ = try await $0.peerAlarms(PeerAlarms(.family, [])) },
            WireCall(14, "preview") { try await $0.preview(empty) },
            WireCall(15, "adopt") { _ = try await $0.adopt(DetectorCall(series, DetectorState())) },
            WireCall(16, "tally") { _ = try await $0.tally() },
            WireCall(17, "news") { _ = try await $0.news(LiveCall(cursor: nil)) },
            WireCall(18, "retract") { _ = try await $0.retract(RetractionCall(retraction)) },
            WireCall(19, "outlook") { _ = try await $0.outlook(ForecastCall(page: 0)) },
            WireCall(20, "strays") { _ = try await $0.strays(WithFindings(PeerAlarms(.family, []))) },
            WireCall(21, "conditions") { _ = try await $0.conditions(ConditionCall([])) },
            WireCall(22, "cueNews") { _ = try await $0.cueNews(LiveCall(cursor: nil)) },
        ]
    }
}

extension Overview: WireActor {
    package static var wireCalls: [WireCall<Overview>] {
        [
            WireCall(1, "status") { _ = try await $0.status() },
            WireCall(2, "settle") { _ = try await $0.settle() },
            // 3 is taken: 0.3 sends it beside 8, and needs only one of the two answers.
            WireCall(4, "forgetRejected") { try await $0.forgetRejected(DeviceID(unchecked: "-")) },
            WireCall(5, "remember") {
                let nowhere = LogPosition(0)
                _ = try await $0.remember(
                    LeaveNotice(log: LogID(high: 0, low: 0), writer: WriterID(0), position: nowhere, end: nowhere))
            },
            WireCall(6, "mqtt") { _ = try await $0.mqtt() },
            WireCall(ReleaseCheck.tellingCall, "report") { _ = try await $0.report() },
            WireCall(8, "reasons") { _ = try await $0.reasons(RejectedCall(device: nil, limit: 0)) },
            WireCall(9, "keep") {
                let log = IngestCore.OpenLog(id: LogID(high: 0, low: 0), base: .start, end: .start)
                let source = LogSource(log, of: "", writer: .unclaimed)
                _ = try await $0.keep(Shipment(source: source, stored: .start, from: .start, records: []))
            },
            WireCall(10, "take") {
                try await $0.take(CopyNews(from: Owner(name: "", incarnation: 0), site: Site(machine: "")))
            },
            WireCall(11, "consult") { _ = try await $0.consult(SourceCall(source: "", text: "")) },
            WireCall(12, "objects") { _ = try await $0.objects(MarkCall(node: "", count: 0, since: .epoch)) },
            WireCall(PlantCall.number, "plant") { _ = try await $0.plant(PlantCall(offset: nil)) },
            WireCall(14, "alarms") { _ = try await $0.alarms(AlarmPage()) },
            WireCall(15, "health") { _ = try await $0.health() },
        ]
    }
}
