import HTTPServer
import HTTPTypes
import Ports
import Telemetry

/// `/seen/{token}`: the link in a message. Its signature stands in for a key, for this one alarm.
///
/// The link in a joint reminder has a token for each alarm, with `~` between them.
extension Handlers {
    private static let seenTokensMax = 20

    /// Changes nothing, because mail scanners and chats open every link.
    func getSeen(_ call: Call) async throws -> Answer {
        let say = call.request.language
        return try await answer(to: call) { found in
            let isSeen = found.allSatisfy { $0.alarm.acknowledgement(at: node.receiptTime()) != nil }
            return seenPage(.ok, found.map(\.alarm), in: say, isSeen ? say("Marked as seen.") : nil)
        }
    }

    func postSeen(_ call: Call) async throws -> Answer {
        let say = call.request.language
        return try await answer(to: call) { found throws(StoreError) in
            var refusal: Answer?
            for (link, alarm) in found {
                guard let words = try await acknowledge(alarm, by: link, in: say) else { continue }
                refusal = seenPage(.conflict, [alarm], in: say, words)
            }
            return refusal ?? seenPage(.ok, found.map(\.alarm), in: say, say("Marked as seen."))
        }
    }

    /// - Returns: Why the alarm stays unseen.
    private func acknowledge(_ alarm: Alarm, by link: SeenLink, in say: Language) async throws(StoreError) -> String? {
        guard alarm.alert.priority <= link.priority || alarm.acknowledgement(at: node.receiptTime()) != nil else {
            return say("The alarm has become more urgent. Use the link in its newest message.")
        }
        let author = "\(link.receiver) (link)"
        if case .done = try await node.actions.act(.acknowledge, on: alarm.id, by: author, note: "", rev: nil) {
            return nil
        }
        return say("The alarm has just changed. Try again.")
    }

    private func answer(to call: Call, _ page: ([(link: SeenLink, alarm: Alarm)]) async throws(StoreError) -> Answer)
        async throws -> Answer
    {
        let say = call.request.language
        let wantsPage = call.headers[.accept]?.contains("text/html") == true
        do throws(StoreError) {
            var found: [(link: SeenLink, alarm: Alarm)] = []
            let tokens = PercentCoding.decode(call.parameter, plusIsSpace: false) ?? ""
            var failure: StoreError?
            for token in tokens.split(separator: "~").prefix(Self.seenTokensMax) {
                do throws(StoreError) {
                    guard let link = try await node.deliveries.link(String(token)) else { continue }
                    if let alarm = try await listed(link.alarm) { found.append((link, alarm)) }
                } catch { failure = error }
            }
            if found.isEmpty, let failure { throw failure }
            if case let own = found.filter({ !$0.link.concernsOthers }), !own.isEmpty { return try await page(own) }
            if !found.isEmpty {
                return seenPage(
                    .conflict, [], in: say,
                    say("This alarm also concerns the devices of others. Leave it to somebody who has all."))
            }
        } catch {
            guard wantsPage else { throw problem(of: error) }
            return seenPage(
                .serviceUnavailable, [], in: say,
                say("The store does not answer, so nothing was done. Try again later."))
        }
        let detail =
            say(
                "This link is incomplete, or its alarm or its receiver no longer exists. Look at the dashboard instead."
            )
        guard wantsPage else { throw Problem.notFound(detail) }
        return seenPage(.notFound, [], in: say, detail)
    }

    func listed(_ id: AlertID) async throws(StoreError) -> Alarm? {
        try await node.alarmList.alarms(AlarmQuery(id: id, limit: 1), in: Set(Alarm.State.allCases)).first
    }

    /// - Parameter outcome: Trusted text. Without it, the page offers the button.
    private func seenPage(_ status: HTTPResponse.Status, _ alarms: [Alarm], in say: Language, _ outcome: String?)
        -> Answer
    {
        let action =
            outcome.map { #"<p role="status"><b>\#($0)</b></p>"# }
            ?? #"<form method="post"><button type="submit">\#(say("Seen"))</button></form>"#
        var answer = plainPage(
            status, title: say("Alarm"), in: say,
            (alarms.isEmpty ? "<h1>Starling</h1>" : alarms.map { description(of: $0, in: say) }.joined()) + action)
        // The web app of ntfy posts from its own origin.
        answer.headers[.accessControlAllowOrigin] = "*"
        return answer
    }

    private func description(of alarm: Alarm, in say: Language) -> String {
        let (episode, names) = (alarm.alert.episode, node.names)
        let own = names.of(episode)
        let device =
            switch episode.kind {
            case .fleet: say("\(alarm.alert.devices) devices")
            case .system: say("Starling's \(say(word: alarm.alert.whatName))")
            case .anomaly, .silence: own.name ?? episode.series.device.text
            }
        let isOnMetric =
            episode.metrics != nil && ![.together, .silence, .system].contains(alarm.alert.what)
            || episode.isSilenceOfSeries
        let metric = isOnMetric ? own.metrics[episode.series.metric]?.name ?? episode.series.metric.text : nil
        let subject = [metric, own.place].compactMap(\.self).joined(separator: " in ")
        let ended = alarm.ending == .recovered ? say("It is over") : say("Ended without recovery")
        let state = alarm.end(at: node.receiptTime()) == nil ? say("It goes on") : ended
        let words = (subject.isEmpty ? "" : subject + ": ") + episode.words(names: names, in: say)
        return """
            <h1 dir="auto">\(device.escapedForHTML)</h1><p dir="auto">\(words.escapedForHTML).</p>\
            <p>\(say("\(state), with \(say(word: alarm.alert.priority.name)) priority."))</p>
            """
    }
}
