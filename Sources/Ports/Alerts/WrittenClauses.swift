package import Telemetry

/// An object that a person has written: the body of a request, or an item of a file.
package protocol WrittenObject {
    associatedtype Fault: Error

    func text(_ name: String) throws(Fault) -> String?
    func number(_ name: String) throws(Fault) -> Double?
    /// A list of texts. One text counts as a list of itself.
    func words(_ name: String) throws(Fault) -> [String]?
    /// - Throws: Also if the object has other members than these.
    func object(_ name: String, of members: [String]) throws(Fault) -> Self?
    func fault(in name: String, _ reason: String) -> Fault
}

/// The clauses of a limit in the API and in files.
extension LimitClauses {
    package static let members = ["kind", "instead_of", "hours", "while", "advice"]
    private static let adviceBytesMax = 500

    /// An empty text counts as none.
    package init<Written: WrittenObject>(_ written: Written, of id: String) throws(Written.Fault) {
        func line(_ name: String, bytesMax: Int = NameLimits.textBytesMax) throws(Written.Fault) -> String? {
            guard let text = try written.text(name)?.split(whereSeparator: \.isWhitespace).joined(separator: " ") else {
                return nil
            }
            guard text.utf8.count <= bytesMax, !text.unicodeScalars.contains(where: ShownText.isHarmful) else {
                throw written.fault(in: name, "must be at most \(bytesMax) bytes long, without control characters")
            }
            return text.isEmpty ? nil : text
        }
        self.init(
            kind: try line("kind"), insteadOf: try line("instead_of"),
            advice: try line("advice", bytesMax: Self.adviceBytesMax))
        if let insteadOf, !AlarmLimit.isID(insteadOf) || insteadOf == id {
            throw written.fault(in: "instead_of", "must be the id of another limit")
        }
        if let text = try line("hours") {
            hours = LimitHours(text)
            guard hours != nil else {
                throw written.fault(
                    in: "hours",
                    "must be like mon-fri 07:00-18:00 or mon|wed 8-12, or several such with commas and whole days last, or open or closed"
                )
            }
        }
        if let other = try written.object("while", of: Circumstance.members) { circumstance = try Circumstance(other) }
    }

    package func writeMembers(to json: inout JSONWriter) {
        json.member("kind", kind)
        json.member("instead_of", insteadOf)
        json.member("hours", hours?.text)
        if let circumstance {
            json.key("while")
            json.object { circumstance.writeMembers(to: &$0) }
        }
        json.member("advice", advice)
    }

    /// One phrase for each clause that decides where or when the limit applies.
    package func words(in say: Language) -> [String] {
        let parts = [
            kind.map { say("kind \($0)") }, insteadOf.map { say("instead of \($0)") },
            hours.map {
                $0.opening == nil
                    ? say("only \($0.text)") : $0.opening == .open ? say("only while open") : say("only while closed")
            }, circumstance?.words(in: say),
        ]
        return parts.compactMap(\.self)
    }
}

extension Circumstance {
    fileprivate static let members = ["device_id", "type", "is", "low", "high", "after", "at_most"]
    private static let endless = "never"
    /// No defrost takes so many microseconds.
    private static let defrostMax = 2 * CalendarUnit.hour.length

    fileprivate init<Written: WrittenObject>(_ written: Written) throws(Written.Fault) {
        func name<Name: ByteName>(_ member: String) throws(Written.Fault) -> Name? {
            guard let text = try written.text(member) else { return nil }
            guard let name = Name(text) else {
                throw written.fault(in: member, "must be 1 to \(Name.utf8CountMax) bytes without control characters")
            }
            return name
        }
        func length(_ member: String, or other: String) throws(Written.Fault) -> Int64? {
            guard let text = try written.text(member), text != other else { return nil }
            guard let length = Mute.length(text), length <= Self.lengthMax else {
                throw written.fault(in: member, "must be a duration such as 20m, at most 1d, or \(other)")
            }
            return length
        }
        guard let metric: Metric = try name("type") else { throw written.fault(in: "type", "is missing in `while`") }
        let (test, settling) = (try Test(written), try length("after", or: "0s") ?? 0)
        var restMax = try length("at_most", or: Self.endless)
        if try written.text("at_most") == nil, Self.isDefrost(metric, test) {
            restMax = min(Self.defrostMax + settling, Self.lengthMax)
        }
        if restMax ?? .max <= settling {
            throw written.fault(in: "at_most", "includes `after`, and so must be longer")
        }
        self.init(of: try name("device_id"), metric, test, settling: settling, restMax: restMax)
    }

    private static func isDefrost(_ metric: Metric, _ test: Test) -> Bool {
        let name = metric.text.lowercased()
        let isNamed = name.indices.contains { name[$0...].hasPrefix("defrost") || name[$0...].hasPrefix("abtau") }
        return isNamed && test.isPassed(by: 1) == false && test.isPassed(by: 0) == true
    }

    fileprivate func writeMembers(to json: inout JSONWriter) {
        json.member("device_id", device?.text)
        json.member("type", metric.text)
        test.writeMembers(to: &json)
        json.member("after", settling > 0 ? Mute.text(settling) : nil)
        json.member("at_most", restMax.map(Mute.text) ?? (Self.isDefrost(metric, test) ? Self.endless : nil))
    }

    fileprivate func words(in say: Language) -> String {
        let point = device.map { say("\(metric.text) of \($0.text)") } ?? metric.text
        let bounds = [
            test.low.map { say("at least \(say.number($0))") }, test.high.map { say("at most \(say.number($0))") },
        ]
        let wanted = test.states.joined(separator: say(" or ")) + bounds.compactMap(\.self).joined(separator: ", ")
        return say("only while \(point) is \(wanted)")
            + (settling > 0 ? say(", after \(SpanText(microseconds: settling))") : "")
            + (restMax.map { say(", resting \(SpanText(microseconds: $0)) at most") } ?? "")
    }
}

extension Circumstance.Test {
    func writeMembers(to json: inout JSONWriter) {
        if !states.isEmpty { json.member("is", states) }
        json.member("low", low)
        json.member("high", high)
    }

    init<Written: WrittenObject>(_ written: Written) throws(Written.Fault) {
        let (states, low, high) = (try written.words("is"), try written.number("low"), try written.number("high"))
        guard (states == nil) == (low != nil || high != nil) else {
            throw written.fault(in: "is", "or else low or high is required, but not both")
        }
        if let states, !(1...StateWord.countMax).contains(states.count) || !states.allSatisfy(StateWord.isValid) {
            throw written.fault(in: "is", "must be a list of 1 to \(StateWord.countMax) states, such as [\"running\"]")
        }
        if let low, let high, low > high { throw written.fault(in: "low", "must not be above high") }
        self.init(states: states ?? [], low: low, high: high)
    }
}
