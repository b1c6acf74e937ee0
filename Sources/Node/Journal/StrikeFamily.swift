import Plant
import Ports
import Telemetry

/// A person's strike, and its copies on the other series that it concerns: on those derived from it, and on replaced sensors
/// whose readings it covers. The copies keep the readings out after a formula or a replacement has ended.
struct StrikeFamily {
    let store: any Store
    let archive: any ArchiveService
    let names: NameCatalogue

    /// Call it before the strike is stored. The copies have no ids yet.
    func copies(of strike: JournalEntry) async throws(StoreError) -> [JournalEntry] {
        guard let device = strike.device, let metric = strike.metric, !strike.body.isEmpty else { return [] }
        let (series, span) = (Series(device: device, metric: metric), strike.span)
        var concerned: [(series: Series, span: Range<Instant>)] = []
        for (derived, formula) in names.formulas[device] ?? [:] where formula.operands.contains(metric) {
            let next = try await archive.firstReading(of: series, in: span.upperBound ..< .distantFuture)
            concerned.append((Series(device: device, metric: derived), span.lowerBound..<(next ?? .distantFuture)))
        }
        for (own, span) in concerned + [(series, span)] {
            let chain = try await SeriesCourse.stretches(of: own, names.fittings, first: archive.firstReading)
            concerned += chain.dropFirst().map { ($0.series, $0.range.clamped(to: span)) }
        }
        var copies: [JournalEntry] = []
        for (other, span) in concerned where !span.isEmpty {
            var struck = StruckReadings()
            do { struck = try await archive.struck(other, in: span) } catch {
                guard error.code == .unknownSeries else { throw error }
            }
            guard let span = struck.span else { continue }
            var copy = strike
            (copy.device, copy.metric, copy.link) = (other.device, other.metric, strike.id)
            (copy.span, copy.readings, copy.body) = (span, struck.shown, struck.bytes)
            copies.append(copy)
        }
        return copies
    }

    /// The others that are still in force.
    func relatives(of strike: JournalEntry) async throws(StoreError) -> [JournalEntry] {
        var query = JournalQuery(.strike)
        (query.author, query.limit) = (strike.remark.by, JournalEntry.countMax)
        return try await store.journal(query).filter {
            $0.id != strike.id && $0.link ?? $0.id == strike.link ?? strike.id
        }
    }

    /// A list shows a copy only where it lacks the person's strike.
    static func listed(_ entries: [JournalEntry]) -> [JournalEntry] {
        guard entries.contains(where: { $0.kind == .strike && $0.link != nil }) else { return entries }
        let ids = Set(entries.map(\.id))
        return entries.filter { $0.kind != .strike || $0.link.map(ids.contains) != true }
    }
}
