/// The status that a building system or historian writes beside a value.
enum PointStatus {
    private static let invalidFlags: Set<Substring> = ["fault", "down", "stale", "null", "disabled"]

    /// Whether a column holds Niagara's flags, such as `{ok}`, or an OPC quality.
    static func fills(_ column: TableSample.Column) -> Bool {
        column.key == "status" && column.cells.first?.first == "{"
            || column.key == "quality" && column.isMostly { $0 == .text }
    }

    /// Whether the value beside this status is a placeholder instead of a measurement.
    static func isInvalid(_ status: String) -> Bool {
        let text = status.lowercased()
        return text.hasPrefix("bad") || text.split { !$0.isLetter }.contains(where: invalidFlags.contains)
    }
}
