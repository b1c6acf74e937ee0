import Telemetry

/// Layout: version · count · length-prefixed names · times · alarm · columns, each with its deviation · correlations in
/// 16 bits. The weights follow from these.
extension ContextModel {
    private static let version: UInt8 = 2
    private static let fixedCount = 64
    private static let columnCount = 144
    private static let correlationSteps = Double(Int16.max)

    package static let encodedCountMax = encodedCount(metrics: metricsMax, names: metricsMax * Metric.utf8CountMax)

    /// An upper bound of the count of `encoded`.
    package var encodedCount: Int {
        age < .day ? 0 : Self.encodedCount(metrics: count, names: columns.reduce(0) { $0 + $1.metric.text.utf8.count })
    }

    private static func encodedCount(metrics: Int, names: Int) -> Int {
        fixedCount + names + metrics * (columnCount + metrics)
    }

    /// - Returns: Nothing on the first day, which has little to lose.
    package func encoded() -> [UInt8] {
        guard age >= .day else { return [] }
        var writer = ByteWriter()
        writer.write(Self.version)
        writer.write(UInt8(count))
        for column in columns {
            writer.write(UInt8(column.metric.text.utf8.count))
            writer.write(bytes: Array(column.metric.text.utf8))
        }
        var copy = self
        copy.measureDeviations()
        copy.code(with: &writer)
        return writer.bytes
    }

    /// - Returns: nil unless the bytes are what `encoded` wrote; the device is then learned anew.
    package init?(decoding bytes: ArraySlice<UInt8>) {
        var rest = bytes
        guard rest.popFirst() == Self.version, let count = rest.popFirst(), (1...Self.metricsMax).contains(Int(count))
        else { return nil }
        for _ in 0..<count {
            guard let length = rest.popFirst(), Int(length) <= rest.count,
                let metric = String(validating: rest.prefix(Int(length)), as: UTF8.self).flatMap(Metric.init)
            else { return nil }
            columns.append(ContextColumn(metric))
            rest = rest.dropFirst(Int(length))
        }
        covariance = Array(repeating: 0, count: columns.count * columns.count)
        weights = covariance
        var reader = StateReader(rest)
        code(with: &reader)
        guard reader.isSound, reader.isAtEnd, alarm?.column ?? 0 < count, rowsCount >= 0,
            (Seconds.day...Self.ageMax).contains(age), Set(metrics).count == columns.count,
            columns.allSatisfy({ $0.deviation >= 0 })
        else { return nil }
        offsets = columns.map { $0.value - $0.mean }
        for column in columns.indices { columns[column].heardAge = age }
        driftAge = age
        weigh()
    }

    private static let ageMax: Seconds = 100_000 * .day

    private mutating func code(with coder: inout some StateCoder) {
        coder.code(&time)
        coder.code(&age)
        coder.code(&stirredAge)
        coder.code(&learnedAge)
        coder.code(&rowsCount)
        var (hasAlarm, known) = (alarm != nil, alarm ?? Alarm())
        coder.code(&hasAlarm)
        coder.code(&known.column)
        coder.code(&known.line)
        coder.code(&known.length)
        alarm = hasAlarm ? known : nil
        for row in columns.indices {
            columns[row].code(with: &coder)
            coder.code(&columns[row].deviation)
            covariance[row * count + row] = columns[row].deviation * columns[row].deviation
            for column in 0..<row {
                var word = UInt16(bitPattern: Int16((correlation(row, column) * Self.correlationSteps).rounded()))
                coder.code(&word)
                covariance[row * count + column] =
                    Double(Int16(bitPattern: word)) / Self.correlationSteps * columns[row].deviation
                    * columns[column].deviation
            }
        }
    }
}
