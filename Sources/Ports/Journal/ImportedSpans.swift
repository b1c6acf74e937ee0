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

    /// The parts of one device. Most have one, which takes no memory on the heap.
    package struct Parts: Hashable, Sendable, RandomAccessCollection {
        private var head: Part
        private var tail: [Part] = []

        fileprivate init(_ head: Part) { self.head = head }

        package var startIndex: Int { 0 }
        package var endIndex: Int { 1 + tail.count }

        package fileprivate(set) subscript(index: Int) -> Part {
            get { index == 0 ? head : tail[index - 1] }
            set { if index == 0 { head = newValue } else { tail[index - 1] = newValue } }
        }

        fileprivate mutating func append(_ part: Part) { tail.append(part) }

        fileprivate mutating func join(_ part: Part) {
            let near = lastIndex {
                $0.distance(to: part.span) <= holeMax && part.at.microseconds(since: $0.at) <= pauseMax
            }
            guard near != nil || count >= partsMax else { return append(part) }
            let index = near ?? indices.min { self[$0].distance(to: part.span) < self[$1].distance(to: part.span) } ?? 0
            self[index] = Part(self[index].span.joined(with: part.span), at: Swift.max(self[index].at, part.at))
        }
    }

    /// Readings form one part if they lie, and have arrived, within so many microseconds of each other.
    private static let holeMax = CalendarUnit.day.length
    private static let pauseMax: Int64 = 60_000_000
    /// A device's further readings widen its nearest part.
    private static let partsMax = 12

    package private(set) var parts: [DeviceID: Parts] = [:]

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
        parts.reserveCapacity(batch.series.count)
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
                append(Part(times[0]..<max(times[0], times[1]), at: times[2]), of: device)
            }
        }
    }

    /// The devices are in no order. Each commit of an import encodes them again, and sorting took most of that time.
    package var bytes: [UInt8] {
        var writer = ByteWriter()
        for (device, own) in parts {
            for part in own {
                writer.write(string: device.text)
                writer.write(part.span.lowerBound.microseconds)
                writer.write(part.span.upperBound.microseconds)
                writer.write(part.at.microseconds)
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
        if !device.isOfDemo, parts[device]?.join(part) == nil { parts[device] = Parts(part) }
    }

    private mutating func append(_ part: Part, of device: DeviceID) {
        if parts[device]?.append(part) == nil { parts[device] = Parts(part) }
    }

    /// - Parameter times: Gives the times of a part that stay.
    package func cut(to times: (DeviceID, Part) -> [Range<Instant>]) -> ImportedSpans {
        var kept = ImportedSpans()
        for (device, own) in parts {
            let rest = own.flatMap { part in
                times(device, part).filter(part.span.overlaps).map { Part(part.span.clamped(to: $0), at: part.at) }
            }
            for part in rest { kept.append(part, of: device) }
        }
        return kept
    }

    /// Whether it tells of these readings, with an arrival that is not before theirs.
    package func covers(_ part: Part, of device: DeviceID) -> Bool {
        parts[device]?.contains { $0.span.joined(with: part.span) == $0.span && $0.at >= part.at } == true
    }
}
