/// The columns to which the user's options give a role, and those that they leave open.
struct GivenColumns {
    private(set) var times: [Int]
    private(set) var values: [(column: Int, name: String?)]
    private(set) var device: Int?
    private(set) var metric: Int?
    private(set) var tags: [Int]
    /// The columns without a role, and those of times.
    private(set) var open: [Int]

    init(_ sample: TableSample, _ options: HistoryOptions) throws {
        let ignored = try options.ignoredColumns.map { try sample.column($0, option: "--ignore-column") }
        times = try options.timeColumns.map { try sample.column($0, option: "--time-column") }
        device = try options.deviceColumn.map { try sample.column($0, option: "--device-column") }
        metric = try options.metricColumn.map { try sample.column($0, option: "--type-column") }
        tags = try options.tagColumns.map { try sample.column($0, option: "--tag-column") }
        values = try options.valueColumns.map { text in
            guard sample.column(named: text) == nil, let sign = text.lastIndex(of: "=") else {
                return (try sample.column(text, option: "--value-column"), nil)
            }
            return (
                try sample.column(String(text[..<sign]), option: "--value-column"), String(text[sign...].dropFirst())
            )
        }
        let taken = ignored + tags + values.map(\.column) + [device, metric].compactMap(\.self)
        open = sample.columns.indices.filter { !taken.contains($0) }
    }

    /// The part that concerns one of several tables. A table that lacks a column of names uses that of another.
    func within(_ table: Range<Int>, of sample: TableSample) -> GivenColumns {
        let all = sample.columns
        func own(_ column: Int) -> Int {
            table.contains(column) ? column : table.first { all[$0].key == all[column].key } ?? column
        }
        var part = self
        (part.times, part.values) = (times.filter(table.contains), values.filter { table.contains($0.column) })
        (part.device, part.metric, part.tags) = (device.map(own), metric.map(own), tags.map(own))
        let names = open.filter {
            Headings.devices.contains(all[$0].key)
                || Headings.possibleDevices.contains(all[$0].key) && !all[$0].hasNumbers
        }
        part.open = open.filter {
            (table.contains($0) || names == [$0]) && $0 != part.device && $0 != part.metric && !part.tags.contains($0)
        }
        return part
    }
}
