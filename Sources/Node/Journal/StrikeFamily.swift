import Plant
import Ports
import Telemetry

/// A person's strike, and its copies on the other series that it concerns: on those derived from it, and on replaced sensors
/// whose readings it covers. The copies keep the readings out after a formula or a replacement has ended.
struct StrikeFamily {
    let store: any Store
    let archive: Archive
    let names: NameCatalogue

    /// Call it before the strike is stored. The copies have no ids yet.
    func copies(of strike: JournalEntry) async throws(StoreError) -> [JournalEntry] {
        guard let device = strike.device, let metric = strike.metric, !strike.body.isEmpty else { return [] }
        let (series, span) = (Series(device: device, metric: metric), strike.span)
        var struck = try await readings(bySensorOf: series, in: span).filter { $0.key != series }
        for derived in Set(([series] + struck.keys).flatMap(names.results(of:))) {
            let next = try await archive.history(
                of: series, from: span.upperBound, to: .distantFuture, after: nil, limit: 1)
            let lapse = span.lowerBound..<(next.first?.time ?? .distantFuture)
            struck.merge(try await readings(bySensorOf: derived, in: lapse)) { $1 }
        }
        return struck.map { other, readings in
            var copy = strike
            (copy.device, copy.metric, copy.link) = (other.device, other.metric, strike.id)
            (copy.span, copy.readings, copy.body) = (readings.span ?? span, readings.shown, readings.bytes)
            return copy
        }
    }

    private func readings(bySensorOf series: Series, in range: Range<Instant>) async throws(StoreError)
        -> [Series: StruckReadings]
    {
        var found: [Series: StruckReadings] = [:]
        try await ReadingSearch.ifKnown { () async throws(StoreError) in
            try await archive.forEachReading(of: series, in: range) { part, point in
                found[part.stretch.series, default: StruckReadings()].add(
                    point.value, shownAs: point.value, at: point.time)
            }
        }
        return found
    }

    /// The others that go when this one is taken back. A copy takes none of another device, which may be in another place.
    func relatives(of strike: JournalEntry) async throws(StoreError) -> [JournalEntry] {
        var query = JournalQuery(.strike)
        (query.author, query.limit) = (strike.remark.by, JournalEntry.countMax)
        query.device = strike.link == nil ? nil : strike.device
        return try await store.journal(query).filter {
            $0.id != strike.id && $0.link ?? $0.id == strike.link ?? strike.id
        }
    }
}
