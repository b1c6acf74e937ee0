import Telemetry

/// The columns of a `timestamp,value` file, which replay and training find by these two names or else by position.
struct PlainColumns {
    let time: Int
    let value: Int

    /// - Returns: nil unless the columns hold RFC 3339 or Unix times, and numbers.
    init?(_ sample: TableSample, _ options: HistoryOptions, among free: [Int]) {
        let all = sample.columns
        let time = all.firstIndex { $0.heading.lowercased() == "timestamp" } ?? 0
        let value = all.firstIndex { $0.heading.lowercased() == "value" } ?? 1
        guard options.purpose != .importing, time != value, free.contains(time), free.contains(value),
            all[value].cells.isEmpty || all[value].cells.contains(where: { Double($0) != nil }),
            all[time].cells.contains(where: {
                Double($0) != nil || Instant(rfc3339: $0) ?? Instant(rfc3339: $0 + "Z") != nil
            })
        else { return nil }
        (self.time, self.value) = (time, value)
    }
}
