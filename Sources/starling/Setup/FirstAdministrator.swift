import Foundation
import HTTPClient

/// Asks this machine's node for an administrator's invitation, as soon as it runs and knows the key.
struct FirstAdministrator {
    let node: MachineNode

    private static let patience = Duration.seconds(120)
    private static let pause = Duration.milliseconds(500)
    private static let answerBytesMax = 64 << 10

    /// A person who exists gets a new link and the role.
    /// - Returns: The link.
    func invite(_ name: String) async throws -> String {
        struct Invited: Decodable { let invitation: String }
        var answer = try await ask(.post, "/people", ["name": name, "role": "administrator"])
        if answer.status == 409, let part = name.addingPercentEncoding(withAllowedCharacters: .alphanumerics) {
            answer = try await ask(.patch, "/people/" + part, ["role": "administrator", "places": ""])
            if answer.status == 204 { answer = try await ask(.post, "/people/\(part)/invitation", [:]) }
        }
        guard answer.status == 200 else { throw NodeClient.failure(answer.status, answer.body, from: node.url) }
        return try NodeClient.decode(Invited.self, answer.body, from: node.url).invitation
    }

    private func ask(_ method: HTTPCall.Method, _ path: String, _ body: [String: String]) async throws -> HTTPAnswer {
        let (base, key, settings) = (node.url, node.key, node.clientSettings)
        var call = HTTPCall(
            method, base + path, timeout: .seconds(NodeClient.secondsMax), answerBytesMax: Self.answerBytesMax)
        call.headers = [("authorization", "Bearer \(key)"), ("content-type", "application/json")]
        call.body = Array(try JSONEncoder().encode(body))
        var session = HTTPCall(.get, base + "/session", timeout: call.timeout, answerBytesMax: Self.answerBytesMax)
        session.headers = call.headers
        let end = ContinuousClock.now + Self.patience
        while ContinuousClock.now < end {
            // A node that is still open has not read its new settings yet.
            let state = try? await HTTPClient.with(settings) { [session] in try await $0.send(session) }
            if state?.status == 200, String(decoding: state?.body ?? [], as: UTF8.self).contains(#""open":false"#),
                let answer = try? await HTTPClient.with(settings, { [call] in try await $0.send(call) }),
                answer.status != 503
            {
                return answer
            }
            try await Task.sleep(for: Self.pause)
        }
        throw Failure(
            "no node with the new settings answers at \(base); 'journalctl -u starling' says why. Then run this command again"
        )
    }
}
