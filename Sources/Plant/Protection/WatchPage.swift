import Ports
import Telemetry

/// One part of the record of what is watched. Devices share pages, so that deleted ones leave no fact behind.
struct WatchPage: PlantSetting, Equatable {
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

    /// Each member `lost` begins an entry. Its watches follow, and then the series that share it.
    var factValue: FactValue {
        var members: [(name: String, text: String?)] = []
        for (entry, all) in groups {
            members.append(("lost", entry.lostAt?.member ?? ""))
            var last: Watch?
            for part in entry.cover.parts {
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
            for series in all { members += [("device_id", series.device.text), ("type", series.metric.text)] }
        }
        return FactValue(members)
    }

    init(_ key: FactKey, _ value: FactValue) {
        self.key = key
        var (entry, parts, device) = (Entry(), [Cover.Part](), DeviceID(unchecked: ""))
        var watch = Watch(limit: "", bound: .high, hearer: .page)
        for (name, text) in value.members {
            switch name {
            case "lost": (entry, parts) = (Entry(lostAt: Int64(text).map(Instant.init(microseconds:))), [])
            case "limit": watch.limit = text
            case "bound": watch.bound = Watch.Bound(rawValue: text) ?? watch.bound
            case "receiver": watch.hearer = .receiver(text)
            case "page", "anybody", "hours":
                if name != "hours" { watch.hearer = name == "page" ? .page : .anybody }
                parts.append(Cover.Part(watch: watch, hours: Week(stored: text)))
            case "device_id": device = DeviceID(unchecked: text)
            case "type":
                if entry.cover.isEmpty { entry.cover = Cover(parts) }
                entries[Series(device: device, metric: Metric(unchecked: text))] = entry
            default: break
            }
        }
    }
}

extension PlantDraft {
    /// Takes the losses that have their author's consent off the record, and puts the others on it, in case they were too
    /// young to be there.
    package mutating func settle(_ losses: [Loss], areAccepted: Bool) {
        var settled = Memo<[Cover], Cover>()
        for (key, own) in Dictionary(grouping: losses, by: { WatchPage.key(of: $0.origin.device) }) {
            var page = WatchPage(key, plant[key])
            for loss in own {
                var entry = page.entries[loss.origin] ?? WatchPage.Entry()
                entry.cover = settled([entry.cover, loss.cover, loss.handedOver, loss.intended]) {
                    entry.cover.union(loss.cover).union(loss.handedOver)
                        .subtracting(areAccepted ? loss.cover.union(loss.intended) : loss.intended)
                }
                page.entries[loss.origin] = entry.cover.isEmpty ? nil : entry
            }
            set(page)
        }
    }
}
