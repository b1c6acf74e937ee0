package import Telemetry

/// The readings that a person has struck out. One that arrives later counts, also if it has the time of one of them.
///
/// They are kept as runs of one value at an even pace, oldest first. A run is four big-endian numbers: its first time, its
/// last, its step, and the stored value. PostgreSQL's function `is_struck` reads them too.
package struct StruckReadings: Sendable {
    private typealias Run = (first: Int64, last: Int64, step: Int64, value: Int64)

    private static let runBytes = 32
    /// Later runs have `anyValue`. Beyond `runsMax`, the last run also covers all times up to the end.
    private static let valuesMax = 45_000
    private static let runsMax = 50_000
    private static let anyValue: Int64 = -1

    package private(set) var bytes: [UInt8]
    /// Of those that were added, with the values that the person saw.
    package private(set) var shown = JournalEntry.Readings()

    package init(_ bytes: [UInt8] = []) { self.bytes = bytes }

    private var count: Int { bytes.count / Self.runBytes }

    /// Nil without readings.
    package var span: Range<Instant>? {
        count > 0 ? Instant(microseconds: run(0).first)..<Instant(microseconds: run(count - 1).last + 1) : nil
    }

    /// Takes the readings oldest first.
    package mutating func add(_ value: Double, shownAs other: Double, at time: Instant) {
        shown.add(other)
        let (now, bits) = (time.microseconds, count < Self.valuesMax ? Self.bits(value) : Self.anyValue)
        var new: Run = (now, now, 1, bits)
        if count > 0, case let old = run(count - 1), old.value == bits {
            guard case let pause = now &- old.last, pause > 0 else { return }
            let fits = old.first == old.last || pause == old.step
            if fits || count == Self.runsMax {
                (new.first, new.step) = (old.first, fits ? pause : 1)
                bytes.removeLast(Self.runBytes)
            }
        }
        for number in [new.first, new.last, new.step, new.value] {
            bytes += withUnsafeBytes(of: number.bigEndian, Array.init)
        }
    }

    /// - Parameter value: As it is stored; nil for any.
    package func contains(_ value: Double?, at time: Instant) -> Bool {
        var (low, high) = (0, count)
        while low < high {
            let middle = (low + high) / 2
            if run(middle).last < time.microseconds { low = middle + 1 } else { high = middle }
        }
        while low < count, case let own = run(low), own.first <= time.microseconds {
            let isValue = own.value == Self.anyValue || value.map(Self.bits) ?? own.value == own.value
            if isValue, (time.microseconds &- own.first).isMultiple(of: own.step) { return true }
            low += 1
        }
        return false
    }

    private static func bits(_ value: Double) -> Int64 { Int64(bitPattern: value.bitPattern) }

    private func run(_ index: Int) -> Run {
        func number(_ place: Int) -> Int64 {
            bytes.withUnsafeBytes {
                Int64(bigEndian: $0.loadUnaligned(fromByteOffset: index * Self.runBytes + 8 * place, as: Int64.self))
            }
        }
        return (number(0), number(1), number(2), number(3))
    }
}
