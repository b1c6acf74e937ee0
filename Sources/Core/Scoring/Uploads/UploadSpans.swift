import Telemetry

/// The times of uploaded readings, as a few spans in their order.
struct UploadSpans: Hashable, Sendable {
    private static let countMax = 16
    private static let spanBytes = 16
    static let encodedCountMax = countMax * spanBytes

    private(set) var all: [ClosedRange<Instant>] = []

    init() {}

    /// Spans that are at most `reach` microseconds apart become one, and so do the closest if there are too many.
    mutating func add(_ span: ClosedRange<Instant>, reach: Int64 = 0) {
        all.insert(span, at: all.partitionPoint { $0.lowerBound < span.lowerBound })
        while let next = all.indices.dropFirst().min(by: { gap(before: $0) < gap(before: $1) }),
            gap(before: next) <= reach || all.count > Self.countMax
        {
            let end = all.remove(at: next).upperBound
            all[next - 1] = all[next - 1].lowerBound...max(all[next - 1].upperBound, end)
        }
    }

    private func gap(before index: Int) -> Int64 {
        all[index].lowerBound.microseconds(since: all[index - 1].upperBound)
    }

    func encoded() -> [UInt8] {
        var writer = ByteWriter()
        for time in all.flatMap({ [$0.lowerBound, $0.upperBound] }) { writer.write(time.microseconds) }
        return writer.bytes
    }

    init(decoding bytes: ArraySlice<UInt8>) {
        bytes.prefix(Self.encodedCountMax).withUnsafeBytes {
            var reader = ByteReader($0)
            while let first = try? reader.readInt64(), let last = try? reader.readInt64() {
                add(Instant(microseconds: first)...Instant(microseconds: max(first, last)))
            }
        }
    }
}
