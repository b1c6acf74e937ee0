import Ports
import Telemetry

/// One part of the record of what is watched. Devices share pages, so that deleted ones leave no fact behind.
struct WatchPage: Equatable {
    struct Entry: Hashable, Sendable {
        /// All watches that the series has had, without those whose end a person has accepted.
        var cover = Cover()
        /// When some were first missed. Series with the same time share an alarm.
        var lostAt: Instant?
    }

    static let kind = "watch"
    /// Stored pages depend on this number and on the hash: never change them.
    private static let count: UInt64 = 1_024

    let key: FactKey
    var entries: [Series: Entry] = [:]

    static func key(of device: DeviceID) -> FactKey {
        FactKey(kind, "\(SeededGenerator.mixed(FNV1a.hash(device.text, seed: 0)) % count)")
    }

    /// The series that share each entry, all in the order of the series.
    private var groups: [(entry: Entry, series: [Series])] {
        var (groups, positions) = ([(entry: Entry, series: [Series])](), [Entry: Int](minimumCapacity: entries.count))
        for series in entries.keys.sorted() {
            guard let entry = entries[series] else { continue }
            if let position = positions[entry] {
                groups[position].series.append(series)
            } else {
                positions[entry] = groups.count
                groups.append((entry, [series]))
            }
        }
        return groups
    }

    /// Reads and writes pages. The series of a place lie on many pages, so it works out each entry only once.
    ///
    /// Each member `lost` begins an entry. Its watches follow, and then the series that share it.
    struct Codec {
        private var entries = Memo<FactValue, Entry>()
        private var values = Memo<Entry, FactValue>()

        mutating func page(_ key: FactKey, of plant: PlantState) -> WatchPage {
            var (page, entry) = (WatchPage(key: key), Entry())
            let sections = plant[key].sections(startingAt: ["lost", "device_id"])
            page.entries.reserveCapacity(sections.count / 2)
            for (name, value) in sections {
                if name == "lost" {
                    entry = entries(value) { Entry(value) }
                } else if case let members = value.members, let type = members.first(where: { $0.name == "type" }) {
                    let device = DeviceID(unchecked: members[0].text)
                    page.entries[Series(device: device, metric: Metric(unchecked: type.text))] = entry
                }
            }
            return page
        }

        mutating func value(of page: WatchPage) -> FactValue {
            var sections: [FactValue] = []
            for (entry, all) in page.groups {
                sections.append(values(entry) { entry.factValue })
                for series in all {
                    sections.append(FactValue([("device_id", series.device.text), ("type", series.metric.text)]))
                }
            }
            return FactValue(joining: sections)
        }
    }
}

extension WatchPage.Entry {
    fileprivate var factValue: FactValue {
        var members: [(name: String, text: String?)] = [("lost", lostAt?.member ?? "")]
        var last: Watch?
        for part in cover.parts {
            let (watch, text) = (part.watch, part.hours.stored)
            if watch.limit != last?.limit { members.append(("limit", watch.limit)) }
            if watch.bound != last?.bound { members.append(("bound", watch.bound.rawValue)) }
            switch watch.hearer {
            case .page: members.append(("page", text))
            case .receiver(let name): members += [("receiver", name), ("hours", text)]
            case .anybody: members.append(("anybody", text))
            }
            last = watch
        }
        return FactValue(members)
    }

    fileprivate init(_ value: FactValue) {
        self.init()
        var (watch, parts) = (Watch(limit: "", bound: .high, hearer: .page), [Cover.Part]())
        for (name, text) in value.members {
            switch name {
            case "lost": lostAt = Int64(text).map(Instant.init(microseconds:))
            case "limit": watch.limit = text
            case "bound": watch.bound = Watch.Bound(rawValue: text) ?? watch.bound
            case "receiver": watch.hearer = .receiver(text)
            case "page", "anybody", "hours":
                if name != "hours" { watch.hearer = name == "page" ? .page : .anybody }
                parts.append(Cover.Part(watch: watch, hours: Week(stored: text)))
            default: break
            }
        }
        cover = Cover(parts)
    }
}

extension PlantDraft {
    /// Takes the losses that have their author's consent off the record, and puts the others on it, in case they were too
    /// young to be there.
    package mutating func settle(_ losses: [Loss], areAccepted: Bool) {
        var (settled, codec, values) = (Memo<[Cover], Cover>(), WatchPage.Codec(), [FactKey: FactValue]())
        for (key, own) in Dictionary(grouping: losses.indices, by: { WatchPage.key(of: losses[$0].origin.device) }) {
            var page = codec.page(key, of: plant)
            for index in own {
                let loss = losses[index]
                var entry = page.entries[loss.origin] ?? WatchPage.Entry()
                entry.cover = settled([entry.cover, loss.cover, loss.handedOver, loss.intended]) {
                    entry.cover.union(loss.cover).union(loss.handedOver)
                        .subtracting(areAccepted ? loss.cover.union(loss.intended) : loss.intended)
                }
                page.entries[loss.origin] = entry.cover.isEmpty ? nil : entry
            }
            values[key] = codec.value(of: page)
        }
        if !values.isEmpty { set(values) }
    }
}
