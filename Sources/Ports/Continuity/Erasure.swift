package import Telemetry

/// The memory of a person's deletion. It outlasts a step back of the store, and keeps logs from storing the readings again.
package struct Erasure: Hashable, Sendable {
    package typealias ID = Deed.ID

    private static let nameBytesMax = 1 << 16

    package let id: ID
    package let device: DeviceID
    /// Nil stands for the whole device.
    package let choice: ReadingChoice?
    /// Readings that a node received later are new ones.
    package var time: Instant

    package init(of device: DeviceID, _ choice: ReadingChoice?, at time: Instant, salt: Int64) {
        (self.device, self.choice, self.time) = (device, choice, time)
        id = Deed.id(at: time, salt: salt)
    }

    /// What a repetition deletes. The store has no times of receipt, so a range spares the readings dated after the deletion.
    package func repeated(in metric: Metric) -> ReadingChoice {
        var again = choice ?? ReadingChoice(Series(device: device, metric: metric), in: .epoch ..< .distantFuture)
        if again.keys == nil { again.range = again.range.clamped(to: .distantPast..<time.advanced(byMicroseconds: 1)) }
        again.erasure = id
        return again
    }

    package func encode(into writer: inout ByteWriter) {
        for number in [id, time.microseconds] { writer.write(number) }
        for name in [device.text, choice?.series.metric.text ?? ""] { writer.write(string: name) }
        guard let choice else { return }
        for time in [choice.range.lowerBound, choice.range.upperBound] { writer.write(time.microseconds) }
        writer.writeVarint(choice.keys?.count ?? 0)
        for key in choice.keys ?? [] {
            writer.write(key.time.microseconds)
            writer.write(key.value)
        }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        (id, time) = try (reader.readInt64(), Instant(microseconds: reader.readInt64()))
        device = DeviceID(unchecked: try reader.readString("device", utf8CountMax: Self.nameBytesMax))
        let metric = try reader.readString("metric", utf8CountMax: Self.nameBytesMax)
        guard !metric.isEmpty else {
            choice = nil
            return
        }
        let (from, to) = try (Instant(microseconds: reader.readInt64()), Instant(microseconds: reader.readInt64()))
        guard from <= to else { throw .invalid(what: "range") }
        var keys: Set<ReadingChoice.Key> = []
        for _ in 0..<(try reader.readCount(of: "keys", max: reader.remaining)) {
            try keys.insert(.init(time: Instant(microseconds: reader.readInt64()), value: reader.readDouble()))
        }
        let series = Series(device: device, metric: Metric(unchecked: metric))
        choice = keys.isEmpty ? ReadingChoice(series, in: from..<to) : ReadingChoice(series, keys: keys)
    }

    fileprivate func covers(_ index: Int, of batch: ReadingBatch) -> Bool {
        guard let choice, batch.receivedAt <= time, choice.range.contains(batch.times[index]) else { return false }
        return choice.keys?.contains(.init(time: batch.times[index], value: batch.values[index])) ?? true
    }
}

extension StoreTransaction {
    /// The transaction without the readings that these erasures cover. Tombstones do the same for whole devices.
    package func without(_ erasures: [Erasure]) -> StoreTransaction {
        guard !erasures.isEmpty, aside.isEmpty else { return self }
        let bySeries = Dictionary(grouping: erasures) { $0.choice?.series }
        let rest = batches.map { batch in
            let (readings, own) = (batch.readings, batch.readings.series.map { bySeries[$0] ?? [] })
            let kept = (0..<readings.count).filter { index in
                !own[Int(readings.seriesIndices[index])].contains { $0.covers(index, of: readings) }
            }
            guard kept.count < readings.count else { return batch }
            var verdicts = VerdictBatch()
            for index in kept { verdicts.append(batch.verdicts[index]) }
            return ScoredBatch(position: batch.position, readings: readings.picking(kept), verdicts: verdicts)
        }
        return StoreTransaction(
            log: log, writer: writer, start: start, end: end, batches: rest.filter { !$0.readings.isEmpty },
            damaged: damaged, accepted: accepted)
    }
}
