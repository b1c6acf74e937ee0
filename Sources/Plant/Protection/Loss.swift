package import Ports
package import Telemetry

/// The watches that one series loses, or may lose.
package struct Loss: Sendable {
    /// One thing that is cut off, as people are told.
    package struct Cut: Hashable, Sendable {
        /// Raw values are in the API.
        package enum What: String, Sendable {
            case noLimit = "no_limit"
            case idleLimit = "idle_limit"
            case nobody
            /// The limit stays, but the series can stop for days without an alarm.
            case noSilence = "no_silence"
        }

        package let what: What
        package let limit: String
        package var receiver: String?
        package var hours: Week?
    }

    /// The series that had the watches.
    package let origin: Series
    /// The same, or its replacement.
    package internal(set) var series: Series
    var cover: Cover
    /// Whether the series gets no readings, so that its limits have nothing to judge.
    let isUnfed: Bool
    /// The watches whose end is the very purpose of the act.
    var intended = Cover()
    /// The watches that a replacement must take over. Only its readings will show whether it does.
    var handedOver = Cover()
    /// The limit of a series whose value is now to hold for days, or for as long as its device lives.
    var unawaited: String?

    init(_ series: Series, _ cover: Cover, isUnfed: Bool) {
        (origin, self.series, self.cover, self.isUnfed) = (series, series, cover, isUnfed)
    }

    /// The same loss of another series. Neither may have fittings.
    func repeated(for other: Series) -> Loss {
        var loss = Loss(other, cover, isUnfed: isUnfed)
        (loss.intended, loss.unawaited) = (intended, unawaited)
        return loss
    }

    /// A lost limit stands for its receivers too.
    package var cuts: [Cut] {
        var (cuts, gone, named) = ([Cut](), Set<String>(), Set<String>())
        for part in cover.parts where !gone.contains(part.watch.limit) {
            let watch = part.watch
            var cut = Cut(what: .nobody, limit: watch.limit, hours: part.hours)
            switch watch.hearer {
            case .page:
                cut = Cut(what: isUnfed ? .idleLimit : .noLimit, limit: watch.limit)
                if part.hours != .always { cut.hours = part.hours }
                gone.insert(watch.limit)
            case .receiver(let name):
                cut.receiver = name
                named.insert(watch.limit)
            case .anybody: if named.contains(watch.limit) { continue }
            }
            if cut != cuts.last { cuts.append(cut) }
        }
        return cuts + (unawaited.map { [Cut(what: .noSilence, limit: $0)] } ?? [])
    }
}

extension [Loss] {
    /// The first cuts of the wanted devices, and the number of all of theirs.
    package func cuts(listedMax: Int, where isWanted: (DeviceID) -> Bool)
        -> (listed: [(series: Series, cut: Loss.Cut)], count: Int)
    {
        var (listed, count, counts) = ([(series: Series, cut: Loss.Cut)](), 0, Memo<Cover, Int>())
        for loss in self where isWanted(loss.origin.device) {
            if count < listedMax { listed += loss.cuts.prefix(listedMax - count).map { (loss.origin, $0) } }
            count += loss.unawaited == nil ? counts(loss.cover) { loss.cuts.count } : loss.cuts.count
        }
        return (listed, count)
    }
}

extension Protection {
    /// What goes with these devices when a person deletes or retires them, also the results that they feed on others.
    package func losses(without inventory: Inventory) -> [Loss] {
        var protection = self
        let own = inventory.sortedDevices.flatMap { series(of: $0, in: inventory) }
        let fed = Set(own.flatMap(plant.names.jointResults)).subtracting(own).filter {
            fittings.takeovers(from: $0.device).isEmpty
        }
        return (own + fed.sorted()).compactMap { series in
            var loss = Loss(series, protection.cover(of: series), isUnfed: true)
            loss.intended = loss.cover
            return loss.cover.isEmpty ? nil : loss
        }
    }
}
