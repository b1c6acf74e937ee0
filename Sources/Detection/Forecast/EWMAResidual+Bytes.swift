import Telemetry

/// The encoding for hand-over and the store: version, then the fields in order, little-endian. Never renumber a
/// version, because nodes running different releases read each other's states.
extension EWMAResidual {
    package static let encodedCount = 61
    private static let version: UInt8 = 1

    package func encoded() -> [UInt8] {
        var bytes: [UInt8] = [Self.version]
        bytes.reserveCapacity(Self.encodedCount)
        func append(_ word: some FixedWidthInteger) {
            withUnsafeBytes(of: word.littleEndian) { bytes.append(contentsOf: $0) }
        }
        for value in [level, last, slowLevel] { append(value.bitPattern) }
        append(lastTime.microseconds)
        for value in [trend, levelDeviation, stepDeviation, slowDeviation, interval, before] {
            append(value.bitPattern)
        }
        append(readings)
        append(burden)
        append(resolution.index)
        return bytes
    }

    /// - Returns: nil unless the bytes are a state of a known version with values that this type can hold.
    package init?(decoding bytes: some Collection<UInt8>) {
        guard bytes.count == Self.encodedCount, bytes.first == Self.version else { return nil }
        var reader = StateReader(bytes.dropFirst())
        func double() -> Double { Double(bitPattern: reader.readWord()) }
        func float() -> Float { Float(bitPattern: reader.readWord()) }
        self.init(
            levels: (double(), double(), double()), lastTime: reader.readInstant(),
            trend: float(), deviations: (float(), float(), float()), interval: float(), before: float(),
            readings: reader.readWord(), burden: reader.readWord(), resolution: reader.readWord())
    }
}
