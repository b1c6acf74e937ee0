import HTTPTypes
import Ports
import Telemetry

/// `/seen/{token}`: the link in a message. Its signature stands in for a key, for this one alarm.
extension Handlers {
    /// Changes nothing, because mail scanners and chats open every link.
    func getSeen(_ call: Call) async throws -> Answer {
        try await answer(to: call) { _, alarm in
            let isSeen = alarm.acknowledgement(at: node.receiptTime()) != nil
            return seenPage(.ok, alarm, isSeen ? "Marked as seen." : nil)
        }
    }

    func postSeen(_ call: Call) async throws -> Answer {
        try await answer(to: call) { link, alarm throws(StoreError) in
            let isSeen = alarm.acknowledgement(at: node.receiptTime()) != nil
            guard alarm.alert.priority <= link.priority || isSeen else {
                return seenPage(
                    .conflict, alarm, "The alarm has become more urgent. Use the link in its newest message.")
            }
            let author = "\(link.receiver) (link)"
            guard case .done = try await node.act(.acknowledge, on: alarm.id, by: author, note: "", rev: nil) else {
                return seenPage(.conflict, alarm, "The alarm has just changed. Try again.")
            }
            return seenPage(.ok, alarm, "Marked as seen.")
        }
    }

    private func answer(to call: Call, _ page: (SeenLink, Alarm) async throws(StoreError) -> Answer) async throws
        -> Answer
    {
        let wantsPage = call.headers[.accept]?.contains("text/html") == true
        do throws(StoreError) {
            if let link = try await node.link(String(call.parameter)), let alarm = try await listed(link.alarm) {
                return try await page(link, alarm)
            }
        } catch {
            guard wantsPage else { throw problem(of: error) }
            return seenPage(
                .serviceUnavailable, nil, "The store does not answer, so nothing was done. Try again later.")
        }
        let detail =
            "This link is incomplete, or its alarm or its receiver no longer exists. Look at the dashboard instead."
        guard wantsPage else { throw Problem.notFound(detail) }
        return seenPage(.notFound, nil, detail)
    }

    private func listed(_ id: AlertID) async throws(StoreError) -> Alarm? {
        try await node.alarms(AlarmQuery(id: id, limit: 1), in: Set(Alarm.State.allCases)).first
    }

    /// - Parameter outcome: Trusted text. Without it, the page offers the button.
    private func seenPage(_ status: HTTPResponse.Status, _ alarm: Alarm?, _ outcome: String?) -> Answer {
        let action =
            outcome.map { #"<p role="status"><b>\#($0)</b></p>"# }
            ?? #"<form method="post"><button type="submit">Seen</button></form>"#
        var answer = plainPage(status, title: "Alarm", (alarm.map(description) ?? "<h1>Starling</h1>") + action)
        // The web app of ntfy posts from its own origin.
        answer.headers[.accessControlAllowOrigin] = "*"
        return answer
    }

    private func description(of alarm: Alarm) -> String {
        let (episode, names) = (alarm.alert.episode, node.names)
        let own = names.of(episode)
        let device =
            switch episode.kind {
            case .fleet: "\(alarm.alert.devices) devices"
            case .system: "Starling's \(alarm.alert.whatName)"
            case .anomaly, .silence: own.name ?? episode.series.device.text
            }
        let isOnMetric =
            episode.metrics != nil && ![.together, .silence, .system].contains(alarm.alert.what)
            || episode.isSilenceOfSeries
        let metric = isOnMetric ? own.metrics[episode.series.metric]?.name ?? episode.series.metric.text : nil
        let subject = [metric, own.place].compactMap(\.self).joined(separator: " in ")
        let state = alarm.end(at: node.receiptTime()) == nil ? "It goes on" : "It is over"
        let words = (subject.isEmpty ? "" : subject + ": ") + episode.words(names: names)
        return """
            <h1 dir="auto">\(Self.escaped(device))</h1><p dir="auto">\(Self.escaped(words)).</p>\
            <p>\(state), with \(alarm.alert.priority.name) priority.</p>
            """
    }
}
