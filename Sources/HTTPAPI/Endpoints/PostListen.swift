import HTTPServer
import HTTPTypes
import Ports
import Telemetry

/// `POST /mqtt/listen`: hears all topics of the broker for a while, and proposes patterns for those that nothing reads.
extension Handlers {
    func postListen(_ call: Call) async throws -> Answer {
        let seconds = try call.query().integer("seconds", in: 1...TopicSurvey.secondsMax) ?? TopicSurvey.secondsMax
        guard let listener = node.brokers.brokerListener else {
            throw Problem(
                kind: .conflict,
                detail: "this node has no MQTT broker: connect one on the Set-up page, or start it with --mqtt")
        }
        guard let survey = await listener(seconds) else {
            throw Problem(kind: .conflict, detail: "this node is listening already: ask again in a minute")
        }
        var json = JSONWriter()
        json.object { json in
            json.key("messages")
            json.value(survey.messages)
            json.key("trouble")
            json.value(survey.trouble)
            json.key("proposals")
            json.array(survey.proposals) { json, proposal in
                json.object { json in
                    json.key("pattern")
                    json.value(proposal.pattern)
                    json.key("topics")
                    json.value(proposal.topicsCount)
                    json.key("topic")
                    json.value(proposal.topic)
                    json.key("sample")
                    json.value(proposal.sample)
                }
            }
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }
}
