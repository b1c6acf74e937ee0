import Telemetry

/// The response of `GET /alarms/load`, formatted for the terminal.
struct AlarmLoadText: Decodable {
    struct Source: Decodable {
        let device_id: String
        let type: String
        let alarms: Int
        let times: Int
    }

    let daily: Double
    let worst_10_minutes: Int
    let high: Int
    let medium: Int
    let low: Int
    let open_for_a_day: Int
    let bearable: Bool
    let noisiest: [Source]

    var text: ShownText {
        let rows = [
            ["alarms a day", "\((daily * 10).rounded() / 10)"], ["most in 10 minutes", "\(worst_10_minutes)"],
            ["high, medium, low", "\(high), \(medium), \(low)"], ["open for more than a day", "\(open_for_a_day)"],
            ["one person can bear it", bearable ? "yes" : "no"],
        ]
        let noisy = noisiest.map { [$0.device_id, $0.type, "\($0.alarms)", "\($0.times)"] }
        let header = ["DEVICE", "TYPE", "ALARMS", "TIMES"]
        let list: ShownText = noisy.isEmpty ? "" : "\n\n\(FittedTable.text(header, noisy))"
        return "\(TextTable.text(rows: rows))\(list)"
    }
}
