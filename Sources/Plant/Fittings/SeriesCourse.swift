package import Telemetry

/// Lays the sensors of a series end to end.
package enum SeriesCourse {
    package struct Stretch: Sendable {
        package let series: Series
        package let range: Range<Instant>
        /// What brings its values into the unit of today's series, in this order.
        package internal(set) var conversions: [UnitConversion]
        /// The unit of its values, if no conversion leads from there to today's.
        var foreignUnit: String?
    }

    /// - Parameter first: Gives the time of a stored series' first reading in a range.
    /// - Returns: Newest first.
    package static func stretches<Failure>(
        of series: Series, _ fittings: Fittings, first: (Series, Range<Instant>) async throws(Failure) -> Instant?
    ) async throws(Failure) -> [Stretch] {
        var (all, series, end, conversions) = ([Stretch](), series, Instant.distantFuture, [UnitConversion]())
        let lineage = fittings.lineage(of: series.device)
        for fitting in lineage {
            let match = fitting.matches[new: series.metric]
            let old = Series(device: fitting.old, metric: match?.old ?? series.metric)
            let start = min(end, try await changeOver(fitting, from: old, to: series, first))
            all.append(Stretch(series: series, range: start..<end, conversions: conversions))
            guard let match else { return all }
            (series, end, conversions) = (old, start, [match.forward].compactMap(\.self) + conversions)
        }
        // A sensor that had served elsewhere brings nothing from there.
        let oldest = lineage.last ?? fittings.exit(of: series.device)
        let left = oldest.map(fittings.before) ?? fittings[series.device].last(where: \.hasBegun)
        let own = left?.dating == .release ? nil : left?.reused
        return all + [Stretch(series: series, range: min(own ?? .distantPast, end)..<end, conversions: conversions)]
    }

    /// The series that have continued this one, which show its readings as theirs.
    package static func heirs(of series: Series, at time: Instant, _ fittings: Fittings) -> [Series] {
        let exit = fittings[series.device].first {
            $0.hasBegun && time < $0.reused ?? .distantFuture && $0.old == series.device
        }
        return fittings.onward(from: exit).reduce(into: []) { heirs, fitting in
            let metric = (heirs.last ?? series).metric
            heirs.append(Series(device: fitting.new, metric: fitting.matches[old: metric].new ?? metric))
        }
    }

    static func changeOver<Failure>(
        _ fitting: Fitting, from old: Series, to new: Series,
        _ first: (Series, Range<Instant>) async throws(Failure) -> Instant?
    ) async throws(Failure) -> Instant {
        let at = min(max(fitting.at, .distantPast), .distantFuture)
        if fitting.dating == .person {
            if at < fitting.entered { return at }
        } else if !fitting.isSpare, let start = try await first(new, .distantPast..<at) {
            if fitting.dating == .release { return start }
            // A sensor that began after the old one had ended was fitted before anybody entered it.
            if try await first(old, min(start.advanced(byMicroseconds: 1), at)..<at) == nil { return start }
        }
        let end = max(at, fitting.end ?? .distantFuture)
        return try await first(new, at..<end) ?? end
    }
}
