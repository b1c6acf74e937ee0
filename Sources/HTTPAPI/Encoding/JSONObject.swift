import Foundation
import HTTPServer
import NIOCore
import Ports
import Telemetry

/// A small JSON object from a request. Unknown members are errors, so that a typo is not silently ignored.
struct JSONObject {
    private let members: [String: Any]
    /// The names of all members, also of those that are null.
    let names: [String]

    private init(_ members: [String: Any]) {
        self.members = members.filter { !($0.value is NSNull) }
        names = members.keys.sorted()
    }

    /// - Parameter example: A valid body to show in the error message.
    init(_ body: ByteBuffer, members known: [String], example: String) throws(Problem) {
        guard let members = try? JSONSerialization.jsonObject(with: Data(body.readableBytesView)) as? [String: Any]
        else { throw .badRequest("send an object such as \(example)") }
        self.init(members)
        try allow(known)
    }

    func allow(_ known: [String]) throws(Problem) {
        if let name = names.first(where: { !known.contains($0) }) {
            throw Self.bad(name, "is not a known field; use \(known.joined(separator: ", "))")
        }
    }

    func text(_ name: String) throws(Problem) -> String? {
        guard let value = members[name] else { return nil }
        guard let text = value as? String else { throw Self.bad(name, "must be a string") }
        return text
    }

    /// Whether the member is null or an empty string, which a merge patch reads as a removal.
    func isRemoval(_ name: String) -> Bool { members[name].map { $0 as? String == "" } ?? names.contains(name) }

    func object(_ name: String) throws(Problem) -> JSONObject? {
        guard let value = members[name] else { return nil }
        guard let object = value as? [String: Any] else { throw Self.bad(name, "must be an object") }
        return JSONObject(object)
    }

    func objects(_ name: String) throws(Problem) -> [JSONObject] {
        guard let list = members[name] as? [[String: Any]] else { throw Self.bad(name, "must be a list of objects") }
        return list.map { JSONObject($0) }
    }

    func number(_ name: String) throws(Problem) -> Double? {
        guard let value = members[name] else { return nil }
        // Foundation also represents booleans as `NSNumber`.
        guard let number = value as? NSNumber, String(cString: number.objCType) != "c", number.doubleValue.isFinite
        else { throw Self.bad(name, "must be a number") }
        return number.doubleValue
    }

    /// A list of strings. One string counts as the list of its parts between commas.
    func texts(_ name: String) throws(Problem) -> [String]? {
        guard let value = members[name] else { return nil }
        guard let texts = value as? [String] ?? (value as? String)?.split(separator: ",").map(String.init) else {
            throw Self.bad(name, "must be a list of strings")
        }
        return texts.map { $0.trimmingCharacters(in: .whitespacesAndNewlines) }.filter { !$0.isEmpty }
    }

    /// A list of metrics. An object names that of another device.
    func terms(_ name: String) throws(Problem) -> [Formula.Term] {
        var terms: [Formula.Term] = []
        let fault = Self.bad(
            name, #"must be a list of metrics, each like "flow" or {"device_id":"pump","type":"flow"}"#)
        let items: [Any] = if let list = members[name] as? [Any] { list } else { try texts(name) ?? [] }
        for item in items {
            let named = (item as? String).map { ["type": $0.trimmingCharacters(in: .whitespacesAndNewlines)] }
            if named?["type"] == "" { continue }
            guard let term = (named ?? item as? [String: Any]).map({ JSONObject($0) }) else { throw fault }
            try term.allow(["device_id", "type"])
            guard let metric = try term.metric("type") else { throw fault }
            terms.append(Formula.Term(metric, of: try term.device("device_id")))
        }
        return terms
    }

    func devices(_ name: String, countMax: Int) throws(Problem) -> [DeviceID]? {
        guard let value = members[name] else { return nil }
        let texts = value as? [String]
        guard let devices = texts?.compactMap({ DeviceID($0) }), devices.count == texts?.count,
            devices.count <= countMax
        else { throw Self.bad(name, "must be a list of at most \(countMax) device ids") }
        return devices
    }

    func states(_ name: String) throws(Problem) -> [String]? {
        guard let value = members[name] else { return nil }
        guard let words = value as? [String], (1...StateWord.countMax).contains(words.count),
            words.allSatisfy(StateWord.isValid)
        else { throw Self.bad(name, "must be a list of 1 to \(StateWord.countMax) states, such as [\"fault\"]") }
        return words
    }

    func metric(_ name: String) throws(Problem) -> Metric? {
        guard let text = try text(name) else { return nil }
        guard let metric = Metric(text) else {
            throw Self.bad(name, "must be 1 to \(Metric.utf8CountMax) bytes without control characters")
        }
        return metric
    }

    func device(_ name: String) throws(Problem) -> DeviceID? {
        guard let text = try text(name) else { return nil }
        guard let device = DeviceID(text) else {
            throw Self.bad(name, "must be 1 to \(DeviceID.utf8CountMax) bytes without control characters")
        }
        return device
    }

    /// A time as in a reading.
    func instant(_ name: String) throws(Problem) -> Instant? {
        guard let value = members[name] else { return nil }
        guard
            let time = (value as? String).map({ Instant(iso8601: $0, plusMayBeSpace: false) })
                ?? (try? number(name)).flatMap({ Instant(epoch: $0) })
        else { throw Self.bad(name, "must be a time such as 2026-11-23T06:00:00+01:00") }
        return time
    }

    static func bad(_ name: String, _ reason: String) -> Problem {
        .badRequest("`\(name)` \(reason)", items: [Problem.Item(index: nil, field: name, reason: reason)])
    }
}

extension JSONObject: WrittenObject {
    func words(_ name: String) throws(Problem) -> [String]? {
        guard let value = members[name] else { return nil }
        guard let words = value as? [String] ?? (value as? String).map({ [$0] }) else {
            throw Self.bad(name, "must be a list of strings")
        }
        return words
    }

    func object(_ name: String, of members: [String]) throws(Problem) -> JSONObject? {
        let object = try object(name)
        try object?.allow(members)
        return object
    }

    func fault(in name: String, _ reason: String) -> Problem { Self.bad(name, reason) }
}
