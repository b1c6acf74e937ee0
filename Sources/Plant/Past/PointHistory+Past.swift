package import Ports
package import Telemetry

extension PointHistory {
    /// Lays the postings of a series' sensors end to end, so that summaries and charts use what the log uses.
    /// - Parameters:
    ///   - chain: The series' stretches, newest first.
    ///   - first: See `SeriesCourse`.
    package init(
        of series: Series, along chain: [SeriesCourse.Stretch], from service: any PlantService,
        first: (Series, Range<Instant>) async throws(StoreError) -> Instant?
    ) async throws(StoreError) {
        let plant = service.plant
        let (fittings, today) = (plant.names.fittings, plant.names[series.device].measure(of: series.metric))
        let changes = try await service.allChanges(since: .epoch, of: fittings.ancestry(of: series.device).map(\.text))
        self.init(of: series, in: plant.names)
        guard !changes.isEmpty || !fittings[series.device].isEmpty else { return }
        var history = PointHistory()
        let past = PastNames(plant, changes: changes, since: .epoch)
        for stretch in chain.reversed() {
            let postings = try await Posting.all(of: stretch.series, past, fittings, first: first)
            // The metric may have got its meaning only with its present sensor.
            history.add(
                postings.filter { $0.span.overlaps(stretch.range) }, of: stretch, stretch.series == series ? nil : today
            )
        }
        if !history.steps.isEmpty { self = history }
    }

    private mutating func add(_ postings: [Posting], of stretch: SeriesCourse.Stretch, _ presumed: Measure?) {
        let metric = stretch.series.metric
        let lastUnit = postings.last.flatMap { $0.text(.unit(metric), at: $0.span.lowerBound) } ?? ""
        for posting in postings {
            let span = posting.span.clamped(to: stretch.range)
            func text(_ field: NameField) -> String? { posting.text(field, at: span.lowerBound) }
            let terms = Terms(
                holding: text(.holdsFor(metric)).flatMap { Holding($0) },
                measure: text(.measures(metric)).flatMap(Measure.init) ?? presumed,
                formerUnit: stretch.foreignUnit
                    ?? text(.unit(metric)).flatMap { UnitConversion.areSame($0, lastUnit) ? nil : $0 })
            set(terms, from: span.lowerBound)
            for (from, range) in posting.validRanges where from < span.upperBound {
                let shown = stretch.conversions.reduce(range) { $0?.converted($1) }
                validRanges.append((max(from, span.lowerBound), shown))
            }
        }
    }
}
