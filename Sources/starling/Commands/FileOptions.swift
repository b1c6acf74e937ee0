import ArgumentParser
import Formats
import Telemetry

/// The flags that settle what a file of readings leaves open.
struct FileOptions: ParsableArguments {
    static let title = "Reading files (give a column by its name or number)"

    @Option(help: .init("Zone of times without an offset, such as Europe/Berlin, UTC or UTC+1.", valueName: "zone"))
    var timeZone: String?

    @Option(help: .init("Order of day, month and year in 01/02/26.", valueName: "dmy|mdy|ymd"))
    var dateOrder: String?

    @Option(help: .init("The decimal mark, which decides what 1,234 means.", valueName: "point|comma"))
    var decimal: String?

    @Option(help: .init("The character between cells, or 'tab'.", valueName: "character"))
    var separator: String?

    @Option(help: .init("The sheet to read, if a workbook has several.", valueName: "name"))
    var sheet: String?

    @Option(
        parsing: .unconditionalSingleValue,
        help: .init("A number that marks a missing value, such as -9999. Repeatable.", valueName: "number"))
    var missing: [Double] = []

    @Option(help: .init("The column of times. Repeat it for a date and a time of day.", valueName: "column"))
    var timeColumn: [String] = []

    @Option(help: .init("The column of devices.", valueName: "column"))
    var deviceColumn: String?

    @Option(help: .init("The column of metrics.", valueName: "column"))
    var typeColumn: String?

    @Option(help: .init("A column of values, optionally with its metric. Repeatable.", valueName: "column[=metric]"))
    var valueColumn: [String] = []

    @Option(
        help: .init(
            "A column that tells a device's sensors apart, as in temperature[inlet]. Repeatable.", valueName: "column"))
    var tagColumn: [String] = []

    @Option(help: .init("A column to leave out. Repeatable.", valueName: "column"))
    var ignoreColumn: [String] = []

    /// Year, month, day, hour, minute and second.
    private static let timeColumnsMax = 6

    var isAnyGiven: Bool {
        [timeZone, dateOrder, decimal, separator, deviceColumn, typeColumn].contains { $0 != nil }
            || [timeColumn, valueColumn, tagColumn, ignoreColumn].contains { !$0.isEmpty } || !missing.isEmpty
    }

    func options(for purpose: HistoryOptions.Purpose, device: String?, type: String?) throws -> HistoryOptions {
        func parse<Value>(_ flag: String, _ text: String?, _ expected: String, _ make: (String) -> Value?) throws
            -> Value?
        {
            guard let text else { return nil }
            if let value = make(text) { return value }
            throw ValidationError("\(flag) must be \(expected), but got '\(ShownText.harmless(text))'")
        }
        var options = HistoryOptions(for: purpose)
        options.device = try parse("--device", device, "1 to \(DeviceID.utf8CountMax) bytes without control characters")
        { DeviceID($0) }
        options.metric = try parse("--type", type, "1 to \(Metric.utf8CountMax) bytes without control characters") {
            Metric($0)
        }
        options.zone = try parse("--time-zone", timeZone, "a zone such as Europe/Berlin, UTC or UTC+1") { FileZone($0) }
        options.dateOrder = try parse("--date-order", dateOrder, "dmy, mdy or ymd") {
            HistoryOptions.DateOrder(rawValue: $0.lowercased())
        }
        options.decimalMark = try parse("--decimal", decimal, "point or comma") {
            HistoryOptions.DecimalMark(rawValue: [".": "point", ",": "comma"][$0] ?? $0)
        }
        options.sheet = sheet
        options.separator = try parse("--separator", separator, "one ASCII character such as ';', or tab") {
            text -> UInt8? in
            if text == "tab" || text == "\\t" { return UInt8(ascii: "\t") }
            return text.utf8.count == 1 && !["\"", "\r", "\n"].contains(text) ? text.utf8.first : nil
        }
        guard timeColumn.count <= Self.timeColumnsMax else {
            throw ValidationError("give --time-column at most \(Self.timeColumnsMax) times")
        }
        options.missingValues = missing
        options.timeColumns = timeColumn
        options.deviceColumn = deviceColumn
        options.metricColumn = typeColumn
        options.valueColumns = valueColumn
        options.tagColumns = tagColumn
        options.ignoredColumns = ignoreColumn
        return options
    }
}
