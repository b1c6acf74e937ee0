package import Telemetry

/// The times of the readings that a person has struck out. One that arrives later between them counts.
///
/// They are kept as runs at an even pace, oldest first, each as its first time, its last and its step.
package struct StruckTimes {
    private static let runBytes = 24
    private static let runsMax = 50_000

    package private(set) var bytes: [UInt8]

    package init(_ bytes: [UInt8] = []) { self.bytes = bytes }

    private var count: Int { bytes.count / Self.runBytes }

    /// Takes the times oldest first. Beyond `runsMax`, the last run covers all times up to the end.
    package mutating func add(_ time: Instant) {
        var new = (first: time.microseconds, step: Int64(1))
        if count > 0, case let (first, last, step) = run(count - 1) {
            guard case let pause = time.microseconds &- last, pause > 0 else { return }
            let fits = first == last || pause == step
            if fits || count == Self.runsMax {
                new = (first, fits ? pause : 1)
                bytes.removeLast(Self.runBytes)
            }
        }
        for number in [new.first, time.microseconds, new.step] {
            bytes += withUnsafeBytes(of: number.littleEndian, Array.init)
        }
    }

    package func contains(_ time: Instant) -> Bool {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if run(middle).last < time.microseconds { low = middle + 1 } else { high = middle }
        }
        guard low < count, case let (first, _, step) = run(low) else { return false }
        return first <= time.microseconds && (time.microseconds &- first).isMultiple(of: step)
    }

    private func run(_ index: Int) -> (first: Int64, last: Int64, step: Int64) {
        func number(_ place: Int) -> Int64 {
            bytes.withUnsafeBytes {
                Int64(littleEndian: $0.loadUnaligned(fromByteOffset: index * Self.runBytes + 8 * place, as: Int64.self))
            }
        }
        return (number(0), number(1), number(2))
    }
}
