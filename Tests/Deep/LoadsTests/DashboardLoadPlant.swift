import Foundation
import Harness
import Testing

extension Serial.DashboardLoadTests {
    static let devicesCount = 10_000
    static let placesCount = 200
    static let alarmsCount = 200
    /// The simulator sends two of them.
    static let wideMetricsCount = 300

    private static let words = ["Milk tank", "Kühlraum", "Насос", "Δεξαμενή", "冷蔵庫", "냉각기", "مضخة", "מיכל", "टंकी", "ถัง"]

    /// The simulator's id for a device.
    private static func id(_ number: Int) -> String { String(format: "device-%05d", number) }

    /// Gives the simulated devices names and places, the first one many metrics, and some an open alarm.
    static func furnish(_ node: NodeProcess) throws {
        let rows = (1...devicesCount).map { number in
            let place = (number - 1) % placesCount
            let name = "\(words[number / placesCount % words.count]) \(number)"
            return "\(id(number)),\(name),Hall \(place / 10)/\(words[place % words.count]),temperature,°C"
        }
        try send(node, "POST", "/names", "text/csv", ["device_id,name,place,type,unit"] + rows)
        let limit = #"{"type":"leak","high":0,"for":"0s","priority":"high"}"#
        try send(node, "PUT", "/limits/leak", "application/json", [limit])
        let channels = (2..<wideMetricsCount).map { #"{"type":"channel-\#($0)","value":\#($0)}"# }
        let wide = #"{"device_id":"\#(id(1))","metrics":[\#(channels.joined(separator: ","))]}"#
        try send(node, "POST", "/data", "application/json", [wide])
        // The leaks begin far enough apart to stay separate alarms. They repeat until every owner knows the limit.
        let deadline = Deadline(in: .seconds(120))
        while try node.get("/alarms?cause=limit").text.ranges(of: #""rev":"#).count < alarmsCount {
            try #require(!deadline.isPast, "the leaks raised too few alarms")
            let now = Int(Date.now.timeIntervalSince1970)
            let leaks = (1...alarmsCount).map {
                #"{"device_id":"\#(id($0 * 49))","timestamp":\#(now - $0 * 15),"metrics":[{"type":"leak","value":1}]}"#
            }
            try send(node, "POST", "/data", "application/x-ndjson", leaks)
            node.process.nap(1_000)
        }
    }

    private static func send(_ node: NodeProcess, _ method: String, _ path: String, _ type: String, _ lines: [String])
        throws
    {
        let answer = try HTTPConnection(port: node.port).ask(
            method, path, headers: [("Content-Type", type)], body: Array(lines.joined(separator: "\n").utf8))
        try #require(answer.status < 300, "\(path): \(answer.text)")
    }
}
