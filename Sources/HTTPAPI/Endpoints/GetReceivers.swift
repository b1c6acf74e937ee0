import HTTPTypes
import Ports
import Telemetry

/// `GET /receivers`: whether each receiver takes its messages. It shows no address.
extension Handlers {
    func getReceivers(_ call: Call) async throws -> Answer {
        let receivers: [ReceiverStatus]
        do {
            receivers = try await node.receivers()
        } catch {
            throw problem(of: error)
        }
        var json = JSONWriter()
        json.array(receivers) { json, receiver in
            json.object { json in
                json.member("name", receiver.target.name)
                json.member("form", receiver.target.form)
                json.member("state", receiver.queue.trouble == nil ? "ok" : "failing")
                json.key("waiting")
                json.value(receiver.queue.waiting)
                json.key("last_error")
                json.value(receiver.queue.trouble)
                json.key("rules")
                json.array(receiver.rules) { $0.value($1) }
            }
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }
}
