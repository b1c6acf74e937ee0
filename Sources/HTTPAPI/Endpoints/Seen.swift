import HTTPServer
import HTTPTypes
import Ports
import Telemetry

/// `/seen/{token}`: the link in a message. Its signature stands in for a key, for this one alarm.
///
/// The link in a joint reminder has a token for each alarm, with `~` between them.
struct SeenRoutes {
    private typealias Found = [(link: SeenLink, alarm: Alarm)]

    let handlers: Handlers

    private var node: any NodeService { handlers.node }

    /// Changes nothing, because mail scanners and chats open every link.
    func get(_ call: Call) async throws -> Answer {
        let say = call.request.language
        return try await answer(to: call) { found in
            found.allSatisfy { isSeen($0.alarm) }
                ? seenPage(.ok, found.map(\.alarm), in: say, say("Marked as seen."))
                : seenPage(.ok, found.map(\.alarm), in: say, nil, offering: rev(of: found))
        }
    }

    /// What an alarm has gained since the message is acknowledged only from a page that shows it.
    func post(_ call: Call) async throws -> Answer {
        let shown = try? call.query().text("rev")
        let say = call.request.language
        return try await answer(to: call) { found throws(StoreError) in
            var (refusal, untold) = (Answer?.none, Found())
            for (link, alarm) in found {
                if isOutdated(link, by: alarm), shown != rev(of: found) {
                    untold.append((link, alarm))
                    continue
                }
                guard let (status, words) = try await acknowledge(alarm, by: link, in: say) else { continue }
                // An alarm that stays unseen matters more than one whose mark is unsaved.
                if refusal == nil || status == .conflict { refusal = seenPage(status, [alarm], in: say, words) }
            }
            guard untold.isEmpty else {
                let words = say("More has happened since this message. It is not yet marked as seen.")
                return seenPage(.conflict, untold.map(\.alarm), in: say, words, offering: rev(of: untold))
            }
            return refusal ?? seenPage(.ok, found.map(\.alarm), in: say, say("Marked as seen."))
        }
    }

    private func isSeen(_ alarm: Alarm) -> Bool { alarm.acknowledgement(at: node.receiptTime()) != nil }

    private func isOutdated(_ link: SeenLink, by alarm: Alarm) -> Bool {
        link.isOutdated(by: alarm.alert) && alarm.alert.priority <= link.priority && !isSeen(alarm)
    }

    /// Names the state of the alarms that have outgrown their message.
    private func rev(of found: Found) -> String {
        found.filter { isOutdated($0.link, by: $0.alarm) }.map { "\($0.alarm.rev)" }.joined(separator: "-")
    }

    /// - Returns: Why the alarm stays unseen, or may not stay seen.
    private func acknowledge(_ alarm: Alarm, by link: SeenLink, in say: Language) async throws(StoreError)
        -> (status: HTTPResponse.Status, words: String)?
    {
        guard alarm.alert.priority <= link.priority || isSeen(alarm) else {
            return (.conflict, say("The alarm has become more urgent. Use the link in its newest message."))
        }
        let answer = try await node.actions.act(.acknowledge, on: alarm.id, by: link.author, note: "", rev: nil)
        guard case .done(let seen) = answer else { return (.conflict, say("The alarm has just changed. Try again.")) }
        guard seen.isUnsaved else { return nil }
        return (
            .serviceUnavailable,
            say("Marked as seen, but no disk has taken that. The alarm may ring again after a restart.")
        )
    }

    private func answer(to call: Call, _ page: (Found) async throws(StoreError) -> Answer)
        async throws -> Answer
    {
        let say = call.request.language
        let wantsPage = call.headers[.accept]?.contains("text/html") == true
        do throws(StoreError) {
            var found: Found = []
            let tokens = PercentCoding.decode(call.parameter, plusIsSpace: false) ?? ""
            var failure: StoreError?
            for token in SeenLink.tokens(in: tokens) {
                do throws(StoreError) {
                    guard let link = try await node.deliveries.link(token) else { continue }
                    if let alarm = try await node.alarm(link.alarm) { found.append((link, alarm)) }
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
            guard wantsPage else { throw handlers.problem(of: error) }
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

    /// - Parameter outcome: Trusted text.
    /// - Parameter rev: With it, the page offers the button.
    private func seenPage(
        _ status: HTTPResponse.Status, _ alarms: [Alarm], in say: Language, _ outcome: String?,
        offering rev: String? = nil
    )
        -> Answer
    {
        var action = outcome.map { #"<p role="status"><b>\#($0)</b></p>"# } ?? ""
        if let rev {
            let target = rev.isEmpty ? "" : #" action="?rev=\#(rev)""#
            action += #"<form method="post"\#(target)><button type="submit">\#(say("Seen"))</button></form>"#
        }
        var answer = handlers.plainPage(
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
