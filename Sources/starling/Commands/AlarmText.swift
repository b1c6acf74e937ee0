import Telemetry

/// One alarm, formatted for the terminal.
struct AlarmText: Decodable {
    struct Acknowledgement: Decodable {
        let by: String
    }

    struct Words: Decodable {
        let text: String?
    }

    struct Delivery: Decodable {
        let receiver: String
        let state: String
        let at: String?
        let detail: String

        var text: String {
            let until = state == "held" ? at.map { " until \($0)" } ?? "" : ""
            return "\(receiver): \(state)\(until)" + (detail.isEmpty ? "" : " (\(detail))")
        }
    }

    let id: String
    let priority: String
    let state: String
    let device_id: String
    let type: String
    let device_name: String?
    let place: String?
    let type_name: String?
    let unit: String?
    let devices: Int
    let start: String
    let times: Int
    let reason: String
    let finding: Words?
    let limit_since: String?
    let ended_because: String?
    let deliveries: [Delivery]?
    let acknowledged: Acknowledgement?
    let shelved_until: String?
    let shelved: Acknowledgement?

    /// A terminal gets the number that messages show, and a script the id.
    static func table(_ alarms: [AlarmText], width: Int? = StandardOutput.columns) -> ShownText {
        let header = ["STATE", "PRIORITY", "DEVICE", "TYPE", "SINCE", "REASON", "DELIVERY"]
        guard let width else { return TextTable.text(header + ["ID"], alarms.map { $0.cells + [$0.id] }) }
        let rows = alarms.map { [AlarmNumber(ofAlarm: $0.id).text] + $0.cells }
        return FittedTable.text(["ALARM"] + header, rows, width: width)
    }

    private var cells: [String] {
        let seen = state == "acknowledged" ? acknowledged.map { " by \($0.by)" } : nil
        let why = ended_because.flatMap { $0 == Ending.recovered.name ? nil : " (\($0))" }
        let author = shelved.map { " by \($0.by)" } ?? ""
        let detail = shelved_until.map { " until \($0)\(author)" } ?? seen ?? why ?? ""
        let device = devices > 1 ? "\(devices) devices" : (device_name ?? device_id) + (place.map { ", \($0)" } ?? "")
        let type = (type_name ?? type) + (unit.map { " (\($0))" } ?? "")
        let words = (finding?.text ?? reason) + (times > 1 ? " (\(times) times)" : "")
        let sent = (deliveries ?? []).map(\.text).joined(separator: "; ")
        return [state + detail, priority, device, type, limit_since ?? start, words, sent]
    }
}
