package import Telemetry

/// All names of the plant, in the form that serves each reading (docs/develop/decisions/0032).
package struct NameCatalogue: Hashable, Sendable {
    package private(set) var devices = DeviceMap<DeviceNames>()
    package private(set) var places = DeviceMap<Place>()
    package private(set) var kinds = DeviceMap<EquipmentKind>()
    /// The label `peers`, in lower case. Devices that share it are compared with each other.
    package private(set) var peers = DeviceMap<String>()
    package var fittings = Fittings()
    package private(set) var formulas = DeviceMap<[Metric: Formula]>()
    package private(set) var jointFormulas = JointFormulas()
    package var endedFormulas = EndedFormulas()
    package private(set) var roles = SeriesRoles()
    /// The number of words for states, of all series.
    package private(set) var statesCount = 0
    /// The sum of the entries' digests. Equal catalogues have the same on every node.
    package private(set) var digest: UInt64 = 0
    /// The number of texts.
    package private(set) var count = 0
    /// False until the node has the plant from its disk, its store or a peer.
    package private(set) var isKnown = false

    package init() {}

    package subscript(device: DeviceID) -> DeviceNames { devices[device] ?? DeviceNames() }

    package func subject(_ device: DeviceID) -> Selector.Subject {
        var subject = Selector.Subject(device, in: places[device], of: kinds[device])
        subject.labels = devices[device]?.labels ?? [:]
        return subject
    }

    /// The device as receivers know it: also by its name, and by the ids of the sensors that it has replaced.
    package func subject(ofAlarm device: DeviceID) -> Selector.Subject {
        var subject = subject(device)
        subject.aliases = fittings.ancestry(of: device).dropFirst().map(\.text) + [self[device].name].compactMap(\.self)
        return subject
    }

    /// The metrics of an alarm as receivers know them: also by their names on replaced sensors.
    package func metrics(of episode: AnomalyEpisode) -> [Metric]? {
        episode.metrics?.flatMap { fittings.names(of: $0, of: episode.series.device) }
    }

    /// Whether a silence is that of a sensor which was taken out.
    package func expects(_ episode: AnomalyEpisode) -> Bool {
        episode.kind == .silence && fittings.isTakenOut(episode.series.device, lastHeard: episode.start)
    }

    /// Whether the device is still where it was shelved.
    package func holds(_ shelving: Shelving) -> Bool {
        fittings.holders(of: shelving.device, namedAt: shelving.since).contains { $0.device == shelving.device }
    }

    /// The words of a series by the numbers that stand for them.
    package func states(of series: Series) -> [Double: String] {
        statesCount == 0 ? [:] : devices[series.device]?.metrics[series.metric]?.states ?? [:]
    }

    /// The names of the episode's device. An incident or a system alarm has none, even if a real device is called `*`.
    package func of(_ episode: AnomalyEpisode) -> DeviceNames {
        episode.kind.isOfDevice ? self[episode.series.device] : DeviceNames()
    }

    /// The entries from which `applying` makes this catalogue again, in no order.
    package var entries: [NameEntry] {
        devices.flatMap { device, names in
            names.fields.compactMap { field, text in text.map { NameEntry(device, field, $0) } }
        }
    }

    /// The devices whose place the entries edit, by the path that they have in this catalogue.
    package func paths(editedBy entries: [NameEntry]) -> [String: Set<DeviceID>] {
        var paths: [String: Set<DeviceID>] = [:]
        for entry in entries where entry.field == .place {
            if let path = devices[entry.device]?.place { paths[path, default: []].insert(entry.device) }
        }
        return paths
    }

    package func applying(_ entries: [NameEntry]) -> NameCatalogue {
        var next = self
        next.isKnown = true
        var rules = Dictionary(roles.rules.map { ([$0.devices.text, $0.metrics.text], $0) }) { first, _ in first }
        var parsed: [String: Place] = [:]
        for entry in entries {
            let (old, names) = next.devices.update(entry.device, default: DeviceNames()) {
                ($0.set(entry.field, to: entry.value.isEmpty ? nil : entry.value), $0)
            }

            next.digest &+= entry.digest &- NameEntry(entry.device, entry.field, old ?? "").digest
            let growth = (entry.value.isEmpty ? 0 : 1) - (old == nil ? 0 : 1)
            next.count += growth
            switch entry.field {
            case .place:
                if let path = names.place, parsed[path] == nil { parsed[path] = Place(path) }
                next.places[entry.device] = names.place.flatMap { parsed[$0] }
            case .kind: next.kinds[entry.device] = names.kind.map(EquipmentKind.init)
            case .label(LabelKey(unchecked: "peers")): next.peers[entry.device] = names.text(entry.field)?.lowercased()
            case .formula(let metric):
                var own = next.formulas[entry.device] ?? [:]
                let (former, formula) = (own[metric], Formula(entry.value))
                own[metric] = formula
                next.jointFormulas.replace(former, by: formula, of: Series(device: entry.device, metric: metric))
                next.formulas[entry.device] = own.isEmpty ? nil : own
            case .state: next.statesCount += growth
            case .role(let metric), .presetRole(let metric):
                next.roles.set(
                    chosen: names.text(.role(metric)).flatMap(SeriesRole.init),
                    preset: names.text(.presetRole(metric)).flatMap(SeriesRole.init),
                    of: Series(device: entry.device, metric: metric))
            case .valid(let metric):
                next.roles.set(valid: ValidRange(entry.value), of: Series(device: entry.device, metric: metric))
            case .holdsFor(let metric):
                next.roles.set(holding: Holding(entry.value), of: Series(device: entry.device, metric: metric))
            case .roleRule(let metric):
                let (devices, metrics) = (GlobPattern(escaped: entry.device.text), GlobPattern(escaped: metric.text))
                rules[[devices.text, metrics.text]] = SeriesRole(rawValue: entry.value).map {
                    RoleRule(devices: devices, metrics: metrics, role: $0)
                }
            default: break
            }
            if names.isEmpty { next.devices[entry.device] = nil }
        }
        next.roles.rules = rules.values.sorted(by: RoleRule.precedes)
        return next
    }
}

extension JSONWriter {
    /// Writes the member `labels`, unless the device has none.
    package mutating func write(labelsOf names: DeviceNames) {
        guard !names.labels.isEmpty else { return }
        key("labels")
        object { json in
            for (key, value) in names.sortedLabels {
                json.key(text: key.text)
                json.value(value)
            }
        }
    }
}
