import Foundation
import Harness
import Testing

@testable import ProgramKit
@testable import YearKit

/// Sends the request of an act to its route.
struct RealEdits {
    private let phones: String
    private var changes: [Int: String] = [:]
    private var work = ""
    /// All who were ever let in.
    private(set) var holders: [String: SetupClient] = [:]

    /// - Parameter phones: The address below which each phone has its path.
    init(phones: String) { self.phones = phones }

    mutating func send(_ act: Act, _ manner: Manner, to node: NodeProcess) throws -> Outcome {
        let (root, route) = (SetupClient.root(node), try #require(act.route).split(separator: " ").map(String.init))
        if case .movePlace(let from, let to) = act, try root.ask("GET", "/places").status == 404 {
            // Release 0.3 renames a place only by a sheet.
            for row in try root.list("/names") where (row.text("place") + "/").hasPrefix(from + "/") {
                let place = to + row.text("place").dropFirst(from.count)
                _ = try send(.sheet([row.text("device_id")], place: place), manner, to: node)
            }
            return .done()
        }
        var (parameters, members) = try request(of: act, root)
        var path = route[1].split(separator: "/").map {
            "/" + ($0.hasPrefix("{") ? parameters.removeFirst() : String($0))
        }.joined()
        path += "?accept_losses=\(manner.acceptsLosses)" + parameters.map { "&device_id=\($0)" }.joined()
        var (type, body) = (
            "application/json", members.isEmpty ? [] : Array(try JSONSerialization.data(withJSONObject: members))
        )
        if case .sheet(let ids, let place) = act {
            (type, body) = ("text/csv", Array(("device_id,place\n" + ids.map { "\($0),\(place)\n" }.joined()).utf8))
        }
        if case .setKind(let ids, let kind) = act {
            (type, body) = ("text/csv", Array(("device_id,kind\n" + ids.map { "\($0),\(kind)\n" }.joined()).utf8))
        }
        let answer = try HTTPConnection(port: node.port).ask(
            route[0], path, headers: root.headers + [("Content-Type", type), ("Prefer", "return=representation")],
            body: body)
        guard answer.status < 300 else { return .refused(answer.text) }
        members = (try? JSONSerialization.jsonObject(with: Data(answer.body))) as? [String: Any] ?? [:]
        try noteChange(manner, at: node)
        switch act {
        case .work: work = members.text("id")
        case .issueKey(let name): holders[name] = .holding(members.text("key"), node)
        case .invite(let name, _):
            holders[name] = try root.signIn(at: members.text("invitation"), "password=correct+horse")
        default: break
        }
        return .done(loses: Set((members["loses"] as? [[String: Any]] ?? []).map { $0.text("device_id") }))
    }

    mutating func noteChange(_ manner: Manner, at node: NodeProcess) throws {
        changes[manner.number] = try SetupClient.root(node).list("/changes?limit=1").first?.text("id")
    }

    /// The parameters of the route's path, and the members of its body.
    private func request(of act: Act, _ root: SetupClient) throws -> ([String], [String: Any]) {
        switch act {
        case .name(let id, let name): return ([id], ["name": name])
        case .movePlace(let from, let to): return ([try root.id(ofPlace: from)], ["path": to])
        case .setHolidays(let place, let isClosed):
            let days = [-2.0, 2].map { Date(timeIntervalSinceNow: $0 * 86_400).ISO8601Format().prefix(10) }
            return ([try root.id(ofPlace: place)], ["holidays": isClosed ? [days.joined(separator: "..")] : []])
        case .setRota(let place, let who):
            return ([try root.id(ofPlace: place)], ["rota": who.isEmpty ? [] : [["who": who]], "next_after": "1d"])
        case .replace(let old, let new, let namesMetric):
            return ([old.id], namesMetric ? ["by": new.id, "metrics": [old.metric: new.metric]] : ["by": new.id])
        case .drop(let sensor, let isDropped):
            return ([sensor.id, sensor.metric], isDropped ? ["role": "dropped"] : ["role": NSNull()])
        case .setLimit(let limit):
            var body: [String: Any] = ["type": limit.type, "for": "0s", "priority": limit.isHigh ? "high" : "medium"]
            body["devices"] = limit.device
            body["place"] = limit.place
            body["kind"] = limit.kind
            body["instead_of"] = limit.insteadOf
            if limit.clause == .whileOpen { body["hours"] = "open" }
            if limit.clause == .whileRunning {
                body["while"] = ["device_id": Sensor.cue.id, "type": Sensor.cue.metric, "is": ["on"]]
            }
            body["low"] = limit.bounds?.lowerBound
            body["high"] = limit.bounds?.upperBound
            if limit.bounds == nil { body["is"] = [LimitText.state] }
            return ([limit.id], body)
        case .setPhone(let name, let rule): return ([name], ["address": "\(phones)/\(name)", "rules": [rule]])
        case .setFallback(let name): return ([], ["receiver": name])
        case .mute(let id, let isEndless): return ([], isEndless ? ["device_id": id] : ["device_id": id, "for": "7d"])
        case .work(let place): return ([], ["place": place, "for": "7d"])
        case .endWork: return ([work], [:])
        case .invite(let name, let place): return ([], ["name": name, "role": "operator", "places": [place]])
        case .assign(let name, let place): return ([name], ["places": [place]])
        case .issueKey(let name): return ([], ["name": name, "devices": ["s*"]])
        case .undo(let move): return ([changes[move] ?? "0"], [:])
        case .delete(let id), .retire(let id), .removeLimit(let id), .removePhone(let id), .unmute(let id),
            .dismiss(let id), .revokeKey(let id):
            return ([id], [:])
        default: return ([], [:])
        }
    }
}

extension SetupClient {
    fileprivate func id(ofPlace path: String) throws -> String {
        try list("/places").first { $0.text("path") == path }?.text("id") ?? "none"
    }

    /// Empty if the answer is no list.
    func list(_ path: String) throws -> [[String: Any]] {
        try JSONSerialization.jsonObject(with: Data(ask("GET", path).body)) as? [[String: Any]] ?? []
    }
}

extension [String: Any] {
    func text(_ name: String) -> String { self[name] as? String ?? "" }
}
