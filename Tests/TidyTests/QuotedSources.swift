import Foundation

/// Decides which texts of the Swift source the page may quote. In these places that is every phrase, unless its
/// call or an exemption says otherwise.
enum QuotedSources {
    struct File {
        /// Below `Sources`.
        let path: String
        let texts: [SwiftTexts.Text]
        let phrases: [SwiftTexts.Text]

        var errors: [String] {
            let own = QuotedSources.exemptions.filter { $0.paths.contains(where: path.hasPrefix) }
            return phrases.filter { phrase in !own.contains { $0.covers(phrase) } }.map(\.template)
        }
    }

    /// Files or folders whose phrases need no German: all of them, or those that it picks.
    private struct Exemption: Sendable {
        let paths: [String]
        var covers: @Sendable (SwiftTexts.Text) -> Bool = { _ in true }

        static func all(in paths: String...) -> Self { Self(paths: paths) }

        static func starting(_ beginnings: String..., in paths: String...) -> Self {
            Self(paths: paths) { text in beginnings.contains { text.template.hasPrefix($0) } }
        }
    }

    private static let places = [
        "Alerting/Delivery/AlertRule.swift", "Alerting/Outbox/PostVerdict.swift", "Formats/History", "Formats/Tables",
        "Formats/Readings/EditedJSON.swift",
        "Gate/AdmissionControl.swift", "Gate/AdmissionGate.swift", "HTTPAPI", "HTTPClient", "HTTPServer", "InputFiles",
        "MQTT/Broker.swift", "MQTT/Link", "MQTT/Reader/Reader+Ingest.swift", "MQTT/Reader/Reader+Status.swift",
        "MQTT/Reader/PresumedCopies.swift", "MQTT/Reader/RefusalAdvice.swift", "MQTT/Topics/TopicPattern.swift",
        "MQTT/Topics/TopicRules.swift", "MQTT/Topics/UnreadTopics.swift",
        "MQTTCore", "Messages", "Modbus", "Node/Alerts/AlarmActions.swift", "Node/Alerts/Webhook", "Node/Models",
        "Plant", "Ports/Alerts", "Ports/Naming/NameEntry.swift", "Ports/Naming/ServicePlan+Written.swift",
        "Ports/Node/MQTTStatus.swift", "Ports/Setup",
        "Ports/Store/ReadingStore.swift", "Setup", "Store/Postgres/Schema/PostgresStore+Timescale.swift",
        "Store/Postgres/Schema/TimescaleWatch.swift", "Upkeep/Duties/Errand.swift",
        "starling/Assembly/SettingSwitch.swift", "starling/Commands/FileOptions.swift",
        "starling/History/HistoryFiles.swift", "starling/History/UploadReading.swift",
        "starling/Settings/SettingValues.swift", "starling/Settings/SettingValues+Alerts.swift",
    ]

    private static let exemptions: [Exemption] = [
        // Answers to senders and other programs, and to requests that the page never makes or never gets wrong.
        .all(
            in: "HTTPServer/Senders/", "HTTPServer/Ingest/WriteFormat", "HTTPServer/Connections/GzipBody",
            "HTTPAPI/Influx/", "HTTPAPI/Manual/"),
        .all(
            in: "HTTPAPI/Endpoints/DeleteHistory", "HTTPAPI/Endpoints/GetCluster", "HTTPAPI/Endpoints/GetFiles",
            "HTTPAPI/Endpoints/GetHistory", "HTTPAPI/Encoding/CSVExport", "HTTPAPI/Import/ImportRoutes"),
        .starting(
            "send ", "must be one of {}, a", in: "HTTPAPI/Endpoints/Alarm", "HTTPAPI/Endpoints/JSONBody",
            "HTTPAPI/Endpoints/Mutes", "HTTPAPI/Endpoints/SignIn"),
        // Only the command line or a starting node says these.
        .all(
            in: "HTTPServer/Connections/Certificates", "HTTPServer/Connections/HTTPAPIError",
            "Setup/Keys/"),
        .starting(
            "standard input", "Reading files", "{} MB", "{} has more than", "{}, {} (", "{} readings of",
            in: "InputFiles/InputFile", "starling/"),
        Exemption(paths: ["starling/Settings/"]) { text in
            !["en or de", "the address that people", "an address such as"].contains(where: text.template.hasPrefix)
        },
        // Rules are typed in English.
        .starting("low in digest", in: "Ports/Setup/ReceiverControl"),
        // The API answers with a general text in its place.
        .starting("a list would", in: "HTTPAPI/Plant/GetDue"),
        // Headers, styles, help for metrics, and the titles of problems.
        .all(
            in: "HTTPServer/Connections/Answer+Bytes", "HTTPServer/Metrics/", "HTTPServer/Stream/StreamPermits",
            "HTTPAPI/Endpoints/GetMetrics", "Messages/MailText", "Messages/ReceiverRequest",
            "Formats/Tables/Document+Writing"),
        .starting("accept", in: "HTTPServer/Access/Origins"),
        Exemption(paths: ["HTTPServer/Connections/Problem"]) { $0.template.first?.isUppercase == true },
        // Words by which the contents of a file are recognised.
        .all(
            in: "Formats/History/Cells/", "Formats/History/Columns/Headings", "Formats/History/Columns/StateColumns",
            "Formats/History/Zones/ClockJump"),
        .starting("lastchanged", "year month", "hour minute", "SQLite format", in: "Formats/"),
        .all(
            in: "Modbus/Sheets/SheetColumns", "Modbus/Sheets/ListedCells", "Modbus/Sheets/RowRemarks",
            "Modbus/Sheets/RowHalves", "Modbus/SunSpec/SunSpecModel"),
        Exemption(paths: ["Modbus/Sheets/SheetSection"]) { !$0.template.hasPrefix("it") },
        // Pieces that the page words in other ways.
        .starting("not read", "; beside it", " and {} more", in: "Formats/History/"),
        .starting(
            "off duty", "next on duty", "by the rule", " until it", "comma-separated", "one that starts",
            in: "Alerting/",
            "Node/Alerts/Webhook/Receivers"),
        // System alarms, which the node translates.
        .all(in: "Plant/Protection/LossAlarms"),
        .starting("The Modbus", "Some values", in: "Modbus/Polling/LinkHealth"),
        // Records for the audit, the journal and the list of models, and names in the store.
        .all(
            in: "Plant/Editing/ChangeWords", "Plant/Past/", "Ports/Alerts/Alerts.swift", "Ports/Alerts/AnomalyEpisode"),
        Exemption(paths: ["Setup/SetupBook", "Setup/PageSettings"]) { $0.lead.hasSuffix("return") },
        Exemption(paths: ["Node/Models/Registrar"]) { $0.calls.isEmpty },
        Exemption(paths: ["Ports/Naming/NameEntry"]) { !$0.template.hasPrefix("must") },
        .starting("{}: ", "is not {}", in: "Ports/Alerts/AlarmAct", "Node/Alerts/AlarmActions"),
        .starting(
            "its sender", "renamed the", "mqtt broker", "only place", "looking at", in: "Plant/", "Setup/", "Store/"),
    ]

    /// Their texts go to logs, to databases, or into the catalogue of messages.
    private static let otherCalls = ["say", "Trouble", "precondition", "preconditionFailure", ".query", ".execute"]
    /// After these come help texts, examples of bodies, and the reasons that changes record.
    private static let otherLeads = ["help:", "help:.init(", "example:", "draft.reason="]

    /// Markup and the values of headers have these.
    private static let otherMarks = [
        "</", "<!", "<link", "; charset=", "realm=", "default-src", "filename=", "HttpOnly",
    ]

    private static func isPhrase(_ text: SwiftTexts.Text) -> Bool {
        let words = text.template.utf8.split(separator: 0x20)
        guard words.count(where: { $0.count { $0 >= 0x61 && $0 <= 0x7A } >= 2 }) >= 2 else { return false }
        let isMarkup =
            otherMarks.contains { text.template.contains($0) } || text.template.first == "<"
            || text.template.hasPrefix("{\"")
        let isOther = { (call: String) in
            call.hasPrefix("log.") || call.contains("logger.") || otherCalls.contains { call.hasSuffix($0) }
        }
        return !isMarkup && !text.calls.contains(where: isOther) && !otherLeads.contains { text.lead.hasSuffix($0) }
    }

    static func read() throws -> [File] {
        try places.flatMap { place -> [String] in
            guard !place.hasSuffix(".swift") else { return [place] }
            let folder = Repository.root.appending(path: "Sources/" + place).path
            return try FileManager.default.subpathsOfDirectory(atPath: folder).filter { $0.hasSuffix(".swift") }
                .sorted().map { "\(place)/\($0)" }
        }.map { path in
            let texts = SwiftTexts.all(in: try Repository.read("Sources/" + path))
            return File(path: path, texts: texts, phrases: texts.filter(isPhrase))
        }
    }

    /// The paths in which an exemption finds nothing to cover.
    static func idleExemptions(in files: [File]) -> [String] {
        exemptions.flatMap { exemption in
            exemption.paths.filter { path in
                !files.contains { $0.path.hasPrefix(path) && $0.phrases.contains(where: exemption.covers) }
            }
        }
    }
}
