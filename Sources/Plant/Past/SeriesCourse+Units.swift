package import Ports
package import Telemetry

extension SeriesCourse {
    /// A fitting converts from the last unit of its old sensor. So this also parts the stretches where that unit had changed.
    /// - Returns: Newest first.
    package static func stretches(
        of series: Series, from service: any PlantService,
        first: (Series, Range<Instant>) async throws(StoreError) -> Instant?
    ) async throws(StoreError) -> [Stretch] {
        let (plant, fittings) = (service.plant, service.plant.names.fittings)
        let chain = try await stretches(of: series, fittings, first: first)
        guard chain.contains(where: { !$0.conversions.isEmpty }) else { return chain }
        let changes = try await service.allChanges(since: .epoch, of: fittings.ancestry(of: series.device).map(\.text))
        let past = PastNames(plant, changes: changes, since: .epoch)
        var all: [Stretch] = []
        for stretch in chain {
            let postings = try await Posting.all(of: stretch.series, past, fittings, first: first)
            all += stretch.parted(by: postings.filter { $0.span.overlaps(stretch.range) })
        }
        return all
    }
}

extension SeriesCourse.Stretch {
    /// - Parameter postings: Oldest first.
    fileprivate func parted(by postings: [Posting]) -> [Self] {
        let units = postings.map {
            (from: $0.span.lowerBound, text: $0.text(.unit(series.metric), at: $0.span.lowerBound))
        }
        guard !conversions.isEmpty, let last = units.last?.text else { return [self] }
        var (parts, end) = ([Self](), range.upperBound)
        for index in units.indices.reversed() where index == 0 || units[index - 1].text != units[index].text {
            let (unit, start) = (units[index].text ?? last, index == 0 ? range.lowerBound : units[index].from)
            var part = Self(series: series, range: start..<exchange(&end, with: start), conversions: conversions)
            if !UnitConversion.areSame(unit, last) {
                part.conversions = UnitConversion(from: unit, to: last).map { [$0] + conversions } ?? []
                part.foreignUnit = part.conversions.isEmpty ? unit : nil
            }
            parts.append(part)
        }
        return parts
    }
}
