package import Ports
import Telemetry

extension SQLValue {
    /// Any number of rows of text as one argument, for `SQLDialect.rows`. It is JSON, which both databases read.
    static func rows(_ rows: [[String]]) -> SQLValue { .text(json(rows)) }

    /// The same, for as many statements as the rows need.
    static func parts(of all: [[String]]) -> [SQLValue] {
        let size = SQLLimits.factsPerStatement
        return stride(from: 0, to: all.count, by: size).map { rows(Array(all[$0...].prefix(size))) }
    }

    static func json(_ rows: [[String]]) -> String {
        var json = JSONWriter()
        json.array(rows) { json, row in json.array(row) { $0.value($1) } }
        return String(decoding: json.bytes, as: UTF8.self)
    }
}

extension SQLDialect {
    /// A `SELECT` of the rows in an argument made by `SQLValue.rows`. Its columns are `c0`, `c1` and so on.
    func rows(_ placeholder: String, _ columns: Int) -> String {
        let list = (0..<columns).map {
            self == .sqlite ? "json_extract(item.value, '$[\($0)]') AS c\($0)" : "item.value ->> \($0) AS c\($0)"
        }
        let source = self == .sqlite ? "json_each(\(placeholder))" : "jsonb_array_elements(\(placeholder)::jsonb)"
        return "SELECT \(list.joined(separator: ", ")) FROM \(source) AS item"
    }

    /// `AND` and a condition that keeps the rows of the selected series; empty without a selection.
    /// - Parameter placeholder: is given each text argument, and returns its placeholder.
    package func among(
        _ selection: SeriesSelection?, device: String = "devices.name", metric: String = "series.metric",
        placeholder: (String) -> String
    ) -> String {
        guard let selection else { return "" }
        let devices = placeholder(SQLValue.json(selection.devices.map { [$0.text] }))
        // One text for each series, because SQLite scans the whole list for each pair that it lacks. No id has a tab.
        let series = placeholder(SQLValue.json(selection.series.map { ["\($0.device)\t\($0.metric)"] }))
        return " AND (\(device) IN (\(rows(devices, 1))) OR \(device) || '\t' || \(metric) IN (\(rows(series, 1))))"
    }
}
