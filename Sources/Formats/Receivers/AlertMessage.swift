package import Telemetry

/// An alert in words, made from the JSON of its webhook. All forms for people share these texts.
///
/// Each text is one line. Escaping is left to the form.
package struct AlertMessage: Sendable {
    /// The same for the start, the end and all repetitions of an alarm.
    let id: String
    let kind: String
    let priority: AlarmPriority
    let start: Instant
    /// Nil unless the message reports the end.
    let end: Instant?
    private let body: JSONTree
    private let clock: LocalClock

    /// The kind of the message that `starling alerts test` sends.
    package static let testKind = "test"
    private static let deletedMark = "; its readings are deleted"

    /// - Parameter body: One alert, or an array of them.
    /// - Returns: Nothing for a body that is damaged.
    package static func all(in body: [UInt8], clock: LocalClock) -> [AlertMessage] {
        JSONTree(parsing: body[...])?.elements.compactMap { AlertMessage($0, clock: clock) } ?? []
    }

    private init?(_ body: JSONTree, clock: LocalClock) {
        guard let id = body["id"]?.text, let kind = body["kind"]?.text,
            let start = body["start"]?.text.flatMap(Instant.init(rfc3339:))
        else { return nil }
        (self.id, self.kind, self.start, self.body, self.clock) = (id, kind, start, body, clock)
        end = body["end"]?.text.flatMap(Instant.init(rfc3339:))
        priority = AlarmPriority.allCases.first { $0.name == body["priority"]?.text } ?? .low
    }

    /// A member of the webhook's body, as one line that cannot reorder the text around it.
    subscript(key: String) -> String? { body[key]?.text.map(Self.line) }

    var link: String? { self["url"] }
    var device: String { self["device_name"] ?? self["device_id"] ?? "" }

    /// Stands for `id` where that is too long or has forbidden characters.
    var digest: String {
        var hash = FNV1a()
        hash.combine(id.utf8)
        return hash.text
    }

    var title: String {
        if kind == Self.testKind { return "Test of Starling's alerts" }
        let subject = kind == "fleet" ? incident : isOnMetric ? "\(device), \(metric)" : device
        return (end != nil ? "Ended" : priority == .high ? "Urgent alarm" : "Alarm") + ": " + subject
    }

    package var sentence: String {
        let (place, reason) = (device + (self["place"].map { " in \($0)" } ?? ""), self["reason"] ?? "")
        if kind == Self.testKind { return reason }
        guard let end else {
            if kind == "fleet" { return (isSilence ? "" : "\(metric): ") + reason + "." + places }
            if isSilence { return "\(place) is silent: \(reason)." }
            return isOnMetric
                ? "\(metric) of \(place) is \(value): \(cause)." : "\(place) behaves unusually: \(reason)."
        }
        let length = SpanText(microseconds: end.microseconds(since: start))
        if kind == "fleet" { return "The incident is over after \(length). It began when \(reason)." + places }
        if reason.hasSuffix(Self.deletedMark) { return "The readings of \(place) were deleted, which ends its alarm." }
        if isSilence { return "\(place) reports again after \(length)." }
        guard isOnMetric else { return "\(place) is back to normal after \(length)." }
        return "\(metric) of \(place) is back to normal after \(length). At its worst it was \(value)."
    }

    /// Priority, local time, and a number by which readers match an end to its start.
    var details: String {
        let span = end.map { "from \(time(start)) to \(time($0))" } ?? "since \(time(start))"
        return "Alarm \(digest.prefix(8)), \(priority.name) priority, \(span)."
    }

    /// An incident's reason without its list of devices: `9 devices fell silent together`.
    private var incident: String { String((self["reason"] ?? "").prefix { $0 != ":" }) }
    private var isSilence: Bool { kind == "silence" || (kind == "fleet" && self["model"] == "none") }
    private var isOnMetric: Bool { kind == "anomaly" && self["model"]?.hasPrefix("device-watch@") != true }
    private var metric: String { self["type_name"] ?? self["type"] ?? "" }

    private var value: String {
        guard case .number(let number) = body["value"] else { return "not a number" }
        // Seven digits hide the noise of binary fractions.
        let text = number.magnitude < 1e7 ? Float(number).description : number.rounded().description
        return (text.hasSuffix(".0") ? String(text.dropLast(2)) : text) + (self["unit"].map { " \($0)" } ?? "")
    }

    /// The reason of a broken limit begins with the value, which the sentence has named already.
    private var cause: String {
        let reason = self["reason"] ?? ""
        let words = reason.split(separator: " ", maxSplits: 2)
        return words.count == 3 && Double(words[0]) != nil && words[1] == "is" ? String(words[2]) : reason
    }

    private var places: String {
        let all = body["places"]?.elements.compactMap(\.text).map(Self.line) ?? []
        return all.isEmpty ? "" : " They are in \(all.joined(separator: ", "))."
    }

    /// `2026-11-22 16:04` in the flock's time zone.
    private func time(_ instant: Instant) -> String {
        let text = instant.advanced(byMicroseconds: clock.offset(at: instant)).description
        return String(text.prefix(16).map { $0 == "T" ? " " : $0 })
    }

    private static func line(_ text: String) -> String {
        String(String.UnicodeScalarView(text.unicodeScalars.map { ShownText.isHarmful($0) ? " " : $0 }))
    }
}

extension String {
    /// At most that many bytes of UTF-8, which is never fewer than a service counts. A cut text ends with `…`.
    func cut(toBytes bytesMax: Int) -> String {
        guard utf8.count > bytesMax else { return self }
        var room = bytesMax - "…".utf8.count
        return String(
            String.UnicodeScalarView(
                unicodeScalars.prefix { scalar in
                    room -= UTF8.width(scalar)
                    return room >= 0
                })) + "…"
    }
}
