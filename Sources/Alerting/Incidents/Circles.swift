import Ports
import Telemetry

/// What the members of one incident have in common (docs/develop/decisions/0068).
struct IncidentKey: Hashable, Sendable {
    let group: AlertGroup
    /// The positions of the rules, people and rotas that select the devices.
    let circle: Set<Int>
    var site: Place?

    var withoutSite: IncidentKey { IncidentKey(group: group, circle: circle) }
}

/// Tells which devices have the same receivers and readers, and which are in one site, such as a shop.
struct Circles: Hashable, Sendable {
    private(set) var names = NameCatalogue()
    private var audience = Audience()
    private var selecting = SelectorIndex<Int>()
    /// The number of devices in and below each place.
    private var sizes: [Place: Int] = [:]
    private var sites: [Place: Place] = [:]

    /// - Returns: Whether a device's key may have changed.
    mutating func follow(_ settings: AlertSettings, _ new: NameCatalogue) -> Bool {
        let audience = settings.audience
        guard new.digest != names.digest || audience != self.audience else { return false }
        if new.places != names.places { findSites(in: new, settings.limits) }
        (names, self.audience, selecting) = (new, audience, SelectorIndex())
        let areas = audience.readers + audience.duties.places.map { [$0] }
        let selectors = audience.rules.compactMap(\.deviceSelector) + areas.map { Selector(places: $0) }
        for (position, selector) in selectors.enumerated() { selecting.add(position, for: selector) }
        return true
    }

    /// No setting says which level of a path is the shop, so the number of devices decides.
    private mutating func findSites(in names: NameCatalogue, _ limits: AlertLimits) {
        var counts: [Place: Int] = [:]
        for (_, place) in names.places where place != .whole { counts[place, default: 0] += 1 }
        func upwards(from place: Place) -> [Place] {
            Array(sequence(first: place) { $0.parent == .whole ? nil : $0.parent })
        }
        (sizes, sites) = ([:], [:])
        for (place, count) in counts { for one in upwards(from: place) { sizes[one, default: 0] += count } }
        for place in counts.keys {
            let path = upwards(from: place)
            let site = path.first {
                size(of: $0) >= limits.fleetDevicesMin && size(of: $0.parent) > limits.siteDevicesMax
            }
            sites[place] = site ?? path.last
        }
    }

    func size(of place: Place) -> Int { sizes[place] ?? 0 }

    /// A silence has no site, because one gateway or network serves many.
    func key(of series: Series, _ kind: AnomalyEpisode.Kind) -> IncidentKey {
        var circle: Set<Int> = []
        selecting.forEach(covering: series.metric, of: names.subject(ofAlarm: series.device)) { circle.insert($0) }
        return IncidentKey(
            group: AlertGroup(metric: series.metric, kind: kind), circle: circle,
            site: kind == .silence ? nil : names.places[series.device].flatMap { sites[$0] })
    }

    /// Nil if the members are in several circles.
    func key(of incident: Alert) -> IncidentKey? {
        let metric = incident.episode.series.metric
        let keys = Set(incident.members.keys.map { key(of: Series(device: $0, metric: metric), incident.cause) })
        let common = keys.count == 1 ? keys : Set(keys.map(\.withoutSite))
        return common.count == 1 ? common.first : nil
    }
}
