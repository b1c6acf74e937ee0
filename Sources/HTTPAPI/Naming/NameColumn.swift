import Formats
import HTTPServer
import Ports
import Telemetry

/// A column of the sheet of names.
enum NameColumn: Hashable {
    case device, deviceName, place, kind, labels, type, typeName, unit, calibrated, calibrationDue
    /// A bare `name`, which the other columns explain.
    case name
    case label(LabelKey)

    private static let spellings: [(NameColumn, [String])] = [
        (.device, ["deviceid", "device", "id", "deveui"]),
        (.name, ["name", "displayname", "friendlyname"]),
        (.deviceName, ["devicename"]),
        (.place, ["place", "location", "area", "room"]),
        (.kind, ["kind", "equipmentkind", "equipmenttype"]),
        (.calibrated, ["calibrated", "calibratedon", "calibrationdate", "lastcalibration"]),
        (.calibrationDue, ["calibrationdue", "nextcalibration"]),
        (.labels, ["labels", "tags"]),
        (.type, ["type", "metric", "metrictype", "metricid", "measurement"]),
        (.typeName, ["typename", "metricname", "measurementname"]),
        (.unit, ["unit", "units", "unitofmeasure", "unitofmeasurement", "uom"]),
    ]

    /// Ignores letter case, blanks and punctuation.
    /// - Returns: nil for an unknown heading. Of two headings for one column, the lower `rank` is the plainer.
    static func named(_ heading: String) -> (column: NameColumn, rank: Int)? {
        let heading = heading.withoutOuterBlanks
        let prefix = "label:"
        if heading.lowercased().hasPrefix(prefix) {
            return LabelText.key(String(heading.dropFirst(prefix.count))).map { (.label($0), 0) }
        }
        let letters = heading.lowercased().filter { $0.isLetter || $0.isNumber }
        for (column, words) in spellings {
            if let rank = words.firstIndex(of: letters) { return (column, rank) }
        }
        return nil
    }

    static func isHeader(_ row: Table.Row) -> Bool {
        let columns = Set(row.cells.compactMap { named($0)?.column })
        return columns.contains(.device) && !columns.isSubset(of: [.device, .type])
    }
}

/// A cell of that sheet. An empty one changes nothing and `-` removes, so a real dash is written `\-`.
enum NameCell {
    static func cell(of text: String?) -> String { text.map { isDash($0) ? "\\" + $0 : $0 } ?? "" }

    /// - Returns: nil to change nothing, or an empty text to remove.
    static func text(in cell: String) -> String? {
        let text = CSVWriter.unguarded(cell).withoutOuterBlanks
        return text.isEmpty ? nil : isDash(text) ? String(text.dropFirst()) : text
    }

    /// A spreadsheet saves a date as its user writes them. With slashes, day and month are clear only after the year.
    static func date(in text: String) -> String {
        var parts = text.split { $0 == "." || $0 == "/" || $0 == "-" }.map(String.init)
        if text.contains(".") { parts.reverse() }
        guard parts.count == 3, parts[0].count == 4 else { return text }
        return parts.map { $0.count == 1 ? "0" + $0 : $0 }.joined(separator: "-")
    }

    private static func isDash(_ text: String) -> Bool { text.drop { $0 == "\\" } == "-" }
}
