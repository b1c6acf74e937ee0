import Foundation
package import Telemetry

/// The time zone of a file's times: an IANA zone or a fixed offset.
package struct FileZone: Sendable {
    /// The UTC offsets that a local time can have, in microseconds.
    enum Offsets {
        case one(Int64)
        /// The clocks went back, so the time occurred twice. A meter may also write the end of that hour twice.
        case two(first: Int64, second: Int64, isEnd: Bool)
        /// The clocks went forward over the time. A meter may still write the start of that hour.
        case skipped(before: Int64, after: Int64, isStart: Bool)
    }

    let name: String
    private var zone: TimeZone?
    /// The fixed offset, or that of the whole of `steadyDay`.
    private var steadyOffset: Int64 = 0
    private var steadyDay: Int64?

    /// Takes `Europe/Berlin`, `UTC`, `+01:00` and `UTC+1`.
    package init?(_ text: String) {
        name = text
        let rest = ["UTC", "GMT"].contains(text.prefix(3).uppercased()) ? String(text.dropFirst(3)) : text
        if let offset = TimeScanner.offset(startOf: rest), offset.isWhole {
            steadyOffset = offset.microseconds
        } else if !rest.isEmpty || text.isEmpty {
            guard text.contains("/"), !text.contains("."), let known = TimeZone(identifier: text) else { return nil }
            zone = known
        }
    }

    /// Finds a zone in a heading or title, such as `Date Time, GMT+01:00`.
    init?(namedIn text: String) {
        let joined = text.narrowed.replacingOccurrences(of: " +", with: "+").replacingOccurrences(of: " -", with: "-")
        let words = joined.split { " ,;()[]=".contains($0) }.map(String.init)
        let ends = words.compactMap { $0.split { $0 == "_" }.last.map(String.init) }
        let zones = (words + ends + text.words).compactMap { FileZone($0) }
        guard let found = zones.first(where: { $0.zone != nil }) ?? zones.first else { return nil }
        self = found
    }

    var isUTC: Bool { zone == nil && steadyOffset == 0 }

    /// A fixed offset as `--time-zone` takes it.
    static func name(ofOffset offset: Int64) -> String {
        let minutes = abs(offset) / 60_000_000
        return "UTC\(offset < 0 ? "-" : "+")\(minutes / 60)" + (minutes % 60 == 0 ? "" : ":\(minutes % 60)")
    }

    /// Its offsets in the two months before and after a time.
    package func clock(around time: Instant) -> LocalClock {
        guard let zone else { return LocalClock(first: steadyOffset) }
        // Clocks change at whole quarters of an hour.
        let (step, reach): (Int64, Int64) = (900, 62 * 86_400)
        let middle = time.microseconds / 1_000_000 / step * step
        func offset(_ second: Int64) -> Int64 {
            Int64(zone.secondsFromGMT(for: Date(timeIntervalSince1970: Double(second)))) * 1_000_000
        }
        let changes = stride(from: middle - reach, to: middle + reach, by: 86_400).filter {
            offset($0) != offset($0 + 86_400)
        }.compactMap { day in
            stride(from: day, through: day + 86_400, by: Int(step)).first { offset($0) != offset(day) }
        }
        return LocalClock(
            first: offset(middle - reach),
            changes: changes.map { .init(time: Instant(microseconds: $0 * 1_000_000), offset: offset($0)) })
    }

    mutating func offsets(ofLocal local: Int64) -> Offsets {
        let day = local / CellTime.day
        guard day != steadyDay, let zone else { return .one(steadyOffset) }
        func offset(at time: Int64) -> Int64 {
            Int64(zone.secondsFromGMT(for: Date(timeIntervalSince1970: Double(time / 1_000_000)))) * 1_000_000
        }
        let (before, after) = (offset(at: (day - 1) * CellTime.day), offset(at: (day + 2) * CellTime.day))
        if before == after {
            (steadyDay, steadyOffset) = (day, before)
            return .one(before)
        }
        switch (offset(at: local - before) == before, offset(at: local - after) == after) {
        case (true, true): return .two(first: before, second: after, isEnd: false)
        case (true, false): return .one(before)
        case (false, true):
            return offset(at: local - before - 1) == before
                ? .two(first: before, second: after, isEnd: true) : .one(after)
        case (false, false):
            return .skipped(before: before, after: after, isStart: offset(at: local - before - 1) == before)
        }
    }
}
