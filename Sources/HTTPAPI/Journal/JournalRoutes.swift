import HTTPServer
import HTTPTypes
import Plant
import Ports
import Reports
import Telemetry

/// `/notes`, `/work` and `/views`: what people put on record.
extension Handlers {
    func getNotes(_ call: Call) async throws -> Answer { try await entries(.note, call) }
    func getWork(_ call: Call) async throws -> Answer { try await entries(.work, call, from: node.receiptTime()) }
    func getViews(_ call: Call) async throws -> Answer { try await entries(.view, call) }
    func deleteNote(_ call: Call) async throws -> Answer { try await withdraw(.note, call) }
    func deleteWork(_ call: Call) async throws -> Answer { try await withdraw(.work, call) }
    func deleteView(_ call: Call) async throws -> Answer { try await withdraw(.view, call) }

    func postNote(_ call: Call) async throws -> Answer {
        let body = try await journalBody(
            call, ["text", "device_id", "type", "place", "alarm", "at"],
            #"{"device_id":"tank-3","text":"Seal changed"}"#)
        var entry = try entry(.note, text: "text", in: body, call)
        if let address = try body.text("alarm") {
            guard let id = AlertID(address: address),
                let episode = try await asking({ () async throws(StoreError) in try await node.alarm(id) })?.alert
                    .episode
            else { throw Self.unknownAlarm }
            (entry.link, entry.span) = (id.address, episode.start..<episode.start)
            if episode.kind.isOfDevice { (entry.device, entry.metric) = (episode.series.device, episode.series.metric) }
        }
        if let time = try body.instant("at") { entry.span = time..<time }
        guard entry.metric == nil || entry.device != nil else { throw JSONObject.bad("type", "needs a `device_id`") }
        return try await added(entry)
    }

    func postWork(_ call: Call) async throws -> Answer {
        let body = try await journalBody(
            call, ["note", "device_id", "place", "from", "until", "for"],
            #"{"place":"Cold store","for":"4h","note":"Defrosting"}"#)
        var entry = try entry(.work, text: "note", isNeeded: false, in: body, call)
        guard (entry.device == nil) != (entry.place == nil) else {
            throw Problem.badRequest("give either `device_id` or `place`")
        }
        if let place = entry.place.map(Place.init), !node.names.places.contains(where: { place.contains($0.value) }) {
            throw JSONObject.bad("place", "has no device: check its spelling")
        }
        let from = max(try body.instant("from") ?? entry.remark.at, entry.remark.at)
        let length = try body.text("for").flatMap(Mute.length)
        guard let until = try body.instant("until") ?? length.map(from.advanced),
            (1...HTTPLimits.workMax).contains(until.microseconds(since: from))
        else {
            throw Problem.badRequest("give a future `until`, or a `for` such as 4h; work may last up to 31 days")
        }
        entry.span = from..<until
        return try await added(entry)
    }

    /// A view of the same name is replaced.
    func postView(_ call: Call) async throws -> Answer {
        let body = try await journalBody(
            call, ["name", "query", "device_id"], #"{"name":"Tanks","query":"s=tank-1%09milk&range=7d"}"#)
        var entry = try entry(.view, text: "name", in: body, call)
        guard let query = try body.text("query"), Self.isPlain(query) else {
            throw JSONObject.bad("query", "must be the query of the page's address")
        }
        entry.link = query
        let views = try await asking { () async throws(StoreError) in
            try await node.records.journal(JournalQuery(.view))
        }
        let same = views.filter { $0.remark.note == entry.remark.note }
        guard views.count - same.count < HTTPLimits.viewsMax else {
            throw Problem(kind: .conflict, detail: "there are \(HTTPLimits.viewsMax) views already: remove some")
        }
        let answer = try await added(entry)
        for old in same {
            try await asking { () async throws(StoreError) in
                try await node.records.withdraw(old, by: entry.remark.by)
            }
        }
        return answer
    }

    // MARK: Shared by all kinds

    func journalBody(_ call: Call, _ members: [String], _ example: String) async throws -> JSONObject {
        try JSONObject(
            try await jsonBody(call, bytesMax: HTTPLimits.namesBodyBytesMax), members: members + ["by"],
            example: example)
    }

    private static func isPlain(_ text: String) -> Bool {
        text.utf8.count <= JournalEntry.textBytesMax
            && !text.unicodeScalars.contains {
                $0.properties.generalCategory == .control && !"\n\r\t".unicodeScalars.contains($0)
            }
    }

    /// - Parameter text: The member that holds the text or reason.
    func entry(_ kind: JournalEntry.Kind, text: String, isNeeded: Bool = true, in body: JSONObject, _ call: Call)
        throws(Problem) -> JournalEntry
    {
        var entry = JournalEntry(kind, try remark(text, isNeeded: isNeeded, by: try body.text("by"), in: body, call))
        (entry.device, entry.metric, entry.place) = (
            try body.device("device_id"), try body.metric("type"), try body.text("place")
        )
        if let place = entry.place,
            let fault = NameField.place.fault(of: place) ?? (Place(place) == Place("") ? "must not be empty" : nil)
        {
            throw JSONObject.bad("place", fault)
        }
        return entry
    }

    func remark(_ member: String, isNeeded: Bool, by person: String?, in body: JSONObject, _ call: Call) throws(Problem)
        -> Alarm.Remark
    {
        let text = try body.text(member) ?? ""
        guard Self.isPlain(text), !isNeeded || text.contains(where: { !$0.isWhitespace }) else {
            throw JSONObject.bad(member, "must be a text of up to \(JournalEntry.textBytesMax) bytes")
        }
        return Alarm.Remark(by: try call.author(person), at: node.receiptTime(), note: text)
    }

    var recordableTimes: Swift.Range<Instant> {
        .epoch..<max(.epoch, node.receiptTime().advanced(byMicroseconds: HTTPLimits.recordAheadMax))
    }

    func added(_ entry: JournalEntry) async throws -> Answer {
        guard recordableTimes.contains(entry.span.lowerBound) else {
            throw Problem.badRequest("give a time after 1970 and at most a year ahead")
        }
        try await permit { $0.owns(entry) }
        if let device = entry.device, node.names[device].isEmpty,
            try await asking({ () async throws(StoreError) in try await node.fleet.device(device) }) == nil
        {
            throw Problem.notFound("there is no such device: /devices lists the known ones")
        }
        guard let added = try await add(entry) else {
            throw Problem(
                kind: .conflict, detail: "the journal holds \(JournalEntry.countMax) entries: delete unused devices")
        }
        var json = JSONWriter()
        json.write(added)
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    /// Work holds alarms back, so it is a setting of the plant.
    private func add(_ entry: JournalEntry) async throws -> JournalEntry? {
        guard entry.kind == .work else {
            return try await asking { () async throws(StoreError) in try await node.records.add(entry) }
        }
        guard plant.plant.facts.count(of: Work.kind).present < JournalEntry.countMax else { return nil }
        var (work, random) = (Work(entry), SystemRandomNumberGenerator())
        work.entry.id = JournalEntry.id(using: &random)
        try await plant.change(by: entry.remark.by) { $0.set(work) }
        return work.entry
    }

    /// A device's entries include those of its place and of the devices that it has replaced.
    func entries(_ kind: JournalEntry.Kind, _ call: Call, from: Instant = .distantPast) async throws(Problem) -> Answer
    {
        let (query, names) = (try call.query(), node.names)
        var asked = JournalQuery(kind)
        (asked.from, asked.to) = (try query.instant("from") ?? from, try query.instant("to") ?? .distantFuture)
        asked.metric = try query.metric()
        let (devices, since) = (try query.device().map(names.fittings.ancestry), try query.instant("written_since"))
        let (subjects, place) = (devices?.map(names.subject(_:)), query.text("place").map(Place.init))
        let alarm = query.text("alarm").map { AlertID(address: $0)?.address ?? $0 }
        let limit = try query.integer("limit", in: 1...JournalEntry.answerMax) ?? JournalEntry.answerMax
        if kind != .work, devices?.count == 1 { asked.device = devices?.first }
        let all = try await asking { () async throws(StoreError) in try await node.records.journal(asked) }
        let chosen = all.filter { entry in
            subjects?.contains(where: entry.selector.covers) ?? true && place.map { entry.concerns($0, names) } ?? true
                && (alarm == nil || entry.link == alarm) && entry.remark.at >= since ?? .distantPast
        }
        var json = JSONWriter()
        json.array(chosen.withoutCopies.prefix(limit)) { $0.write($1) }
        var answer = Answer(json: json, headers: [.cacheControl: "no-store"])
        if all.count == asked.limit { answer.headers[.truncated] = "\(all.count)" }
        return answer
    }

    func withdraw(_ kind: JournalEntry.Kind, _ call: Call) async throws -> Answer {
        var query = JournalQuery(kind)
        query.id = String(call.parameter)
        guard
            let entry = try await asking({ () async throws(StoreError) in try await node.records.journal(query) }).first
        else {
            throw Problem.notFound("there is no such \(kind.rawValue), or it was taken back already")
        }
        let author = try call.author(try call.query().text("by"))
        try await permit { $0.owns(entry) }
        if kind == .work {
            try await plant.change(by: author) { $0.withdraw(work: entry.id) }
        } else {
            try await asking { () async throws(StoreError) in try await node.records.withdraw(entry, by: author) }
        }
        return Answer(.noContent)
    }
}

extension JSONWriter {
    mutating func write(_ entry: JournalEntry) {
        object { json in
            json.member("id", entry.id)
            json.member("kind", entry.kind.rawValue)
            json.member("device_id", entry.device?.text)
            json.member("type", entry.metric?.text)
            json.member("place", entry.place)
            let (from, to, text) = (
                entry.span.lowerBound.description, entry.span.upperBound.description, entry.remark.note
            )
            let own: KeyValuePairs<String, String?> =
                switch entry.kind {
                case .note: ["at": from, "to": entry.span.isEmpty ? nil : to, "text": text, "alarm": entry.link]
                case .strike, .deletion, .import, .retention:
                    [
                        "from": from, "to": to, "reason": text,
                        "deleted_device": entry.kind == .strike ? nil : entry.link,
                    ]
                case .signature: ["from": from, "to": to, "digest": entry.link]
                case .work: ["from": from, "until": to, "note": text]
                case .replacement: ["at": from, "replaced_by": entry.link, "note": text]
                case .view: ["name": text, "query": entry.link]
                }
            for case (let name, let value?) in own {
                json.key(text: name)
                json.value(value)
            }
            if entry.isRecurring {
                json.key("recurring")
                json.value(true)
            }
            if let struck = entry.readings {
                json.key("struck")
                json.value(struck.count)
                json.member("min", struck.low)
                json.member("max", struck.high)
            }
            json.member("by", entry.remark.by)
            json.member("written", entry.remark.at.description)
            json.member("withdrawn_by", entry.withdrawal?.by)
            json.member("withdrawn", entry.withdrawal?.at.description)
        }
    }
}
