package import Telemetry

/// The times of each device's imported readings, and when they arrived. It is the body of an import's `JournalEntry`.
package struct ImportedSpans: Hashable, Sendable {
    package struct Part: Hashable, Sendable {
        package var span: Range<Instant>
        /// The arrival of its last readings.
        package var at: Instant

        package init(_ span: Range<Instant>, at: Instant) { (self.span, self.at) = (span, at) }

        /// The microseconds between its readings and others; not above 0 if they overlap.
        fileprivate func distance(to other: Range<Instant>) -> Int64 {
            max(other.lowerBound, span.lowerBound).microseconds(since: min(other.upperBound, span.upperBound))
        }
    }

    /// Readings form one part if they lie, and have arrived, within so many microseconds of each other.
    private static let holeMax = CalendarUnit.day.length
    private static let pauseMax: Int64 = 60_000_000
    /// A device's further readings widen its nearest part.
    private static let partsMax = 12

    package private(set) var parts: [DeviceID: [Part]] = [:]

    package init() {}

    /// A reading is of the past if it is history, or older than any buffer of an agent.
    private static func edge(of batch: ReadingBatch) -> Instant {
        batch.receivedAt.advanced(
            byMicroseconds: -(batch.holdsHistory ? ReadingBatch.historyAge : ReadingBatch.bufferedAgeMax))
    }

    package static func hasPast(_ batch: ReadingBatch) -> Bool {
        let edge = edge(of: batch)
        return batch.times.contains { $0 < edge }
    }

    package init(pastIn batch: ReadingBatch) {
        guard Self.hasPast(batch) else { return }
        let edge = Self.edge(of: batch)
        var runs = [Part?](repeating: nil, count: batch.series.count)
        for (number, time) in zip(batch.seriesIndices, batch.times) where time < edge {
            let (index, own) = (Int(number), time..<time.advanced(byMicroseconds: 1))
            if let run = runs[index], run.distance(to: own) <= Self.holeMax {
                runs[index]?.span = run.span.joined(with: own)
            } else if let run = exchange(&runs[index], with: Part(own, at: batch.receivedAt)) {
                add(run, of: batch.series[index].device)
            }
        }
        for case (let series, let run?) in zip(batch.series, runs) { add(run, of: series.device) }
    }

    /// It keeps what it can read.
    package init(_ bytes: [UInt8]) {
        try? bytes.withUnsafeBytes { bytes in
            var reader = ByteReader(bytes)
            while !reader.isAtEnd {
                let device = DeviceID(unchecked: try reader.readString("device", utf8CountMax: reader.remaining))
                let times = try (0..<3).map { _ in Instant(microseconds: try reader.readInt64()) }
                parts[device, default: []].append(Part(times[0]..<max(times[0], times[1]), at: times[2]))
            }
        }
    }

    package var bytes: [UInt8] {
        var writer = ByteWriter()
        for (device, own) in parts.sorted(by: { $0.key < $1.key }) {
            for part in own {
                writer.write(string: device.text)
                for time in [part.span.lowerBound, part.span.upperBound, part.at] { writer.write(time.microseconds) }
            }
        }
        return writer.bytes
    }

    /// All parts as one; nil without any.
    package var whole: Part? {
        parts.values.joined().reduce(nil) { sum, part in
            sum.map { Part($0.span.joined(with: part.span), at: max($0.at, part.at)) } ?? part
        }
    }

    package mutating func add(_ other: ImportedSpans) {
        for (device, own) in other.parts { for part in own { add(part, of: device) } }
    }

    package mutating func add(_ part: Part, of device: DeviceID) {
        guard !device.isOfDemo else { return }
        var own = parts[device] ?? []
        defer { parts[device] = own }
        let near = own.lastIndex {
            $0.distance(to: part.span) <= Self.holeMax && part.at.microseconds(since: $0.at) <= Self.pauseMax
        }
        guard near != nil || own.count >= Self.partsMax else { return own.append(part) }
        let index = near ?? own.indices.min { own[$0].distance(to: part.span) < own[$1].distance(to: part.span) } ?? 0
        own[index] = Part(own[index].span.joined(with: part.span), at: max(own[index].at, part.at))
    }

    /// - Parameter times: Gives the times of a part that stay.
    package func cut(to times: (DeviceID, Part) -> [Range<Instant>]) -> ImportedSpans {
        var kept = ImportedSpans()
        for (device, own) in parts {
            let rest = own.flatMap { part in
                times(device, part).filter(part.span.overlaps).map { Part(part.span.clamped(to: $0), at: part.at) }
            }
            if !rest.isEmpty { kept.parts[device] = rest }
        }
        return kept
    }

    /// Whether it tells of these readings, with an arrival that is not before theirs.
    package func covers(_ part: Part, of device: DeviceID) -> Bool {
        parts[device]?.contains { $0.span.joined(with: part.span) == $0.span && $0.at >= part.at } == true
    }
}
