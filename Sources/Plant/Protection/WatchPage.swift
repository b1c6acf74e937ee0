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

    /// Each member `lost` begins an entry. Its watches follow, and then the series that share it.
    var factValue: FactValue {
        var members: [(name: String, text: String?)] = []
        var texts = Memo<Week, String>()
        let groups = Dictionary(grouping: entries.keys.sorted()) { entries[$0] ?? Entry() }
        for (entry, all) in groups.sorted(by: { $0.value.lexicographicallyPrecedes($1.value) }) {
            members.append(("lost", entry.lostAt?.member ?? ""))
            var last: Watch?
            for (watch, hours) in entry.cover.hours.sorted(by: { $0.key < $1.key }) {
                if watch.limit != last?.limit { members.append(("limit", watch.limit)) }
                if watch.bound != last?.bound { members.append(("bound", watch.bound.rawValue)) }
                let text = texts(hours) { hours.stored }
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
        var (entry, device) = (Entry(), DeviceID(unchecked: ""))
        var watch = Watch(limit: "", bound: .high, hearer: .page)
        var weeks = Memo<String, Week>()
        for (name, text) in value.members {
            switch name {
            case "lost": entry = Entry(lostAt: Int64(text).map(Instant.init(microseconds:)))
            case "limit": watch.limit = text
            case "bound": watch.bound = Watch.Bound(rawValue: text) ?? watch.bound
            case "receiver": watch.hearer = .receiver(text)
            case "page", "anybody", "hours":
                if name != "hours" { watch.hearer = name == "page" ? .page : .anybody }
                entry.cover.hours[watch] = weeks(text) { text == Week.always.stored ? .always : Week(stored: text) }
            case "device_id": device = DeviceID(unchecked: text)
            case "type": entries[Series(device: device, metric: Metric(unchecked: text))] = entry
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
