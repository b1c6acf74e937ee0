import Alerting
import Plant
import PlantKit
import Ports
import Simulation
import Telemetry

@testable import YearKit

/// Drives the cores as `ChangeRequest`, `Fitter` and `ProtectionWatch` do.
class CorePremises: Premises {
    /// Longer than any two clocks differ.
    private static let errandSeconds: Int64 = 1_800

    let isVirtual = true
    let flock = CoreFlock()
    private(set) var edits = CoreEdits()
    private(set) var reporting: Set<Sensor> = []
    private var states: [Sensor: [Metric]] = [:]
    private(set) var retired: Set<String> = []
    /// The spares that have begun to serve, and so must learn anew.
    var moved: [DeviceID] = []
    /// What the cue sends; nil while there is none.
    private(set) var cueValue: Double?
    private var cues = CueFlock()
    /// Each node in turn judges the freezers.
    private var judge = 0
    private var watch = LossWatch()
    /// The facts that have been searched for the bystander.
    private var searched: Set<Fact> = []
    private var audiences: [Set<Fact>: (audience: Audience, hearing: RuleHearing)] = [:]

    func perform(_ act: YearKit.Act, _ manner: Manner) async throws -> Outcome {
        var outcome = Outcome.done()
        let (node, startsCount) = (flock.nodes[manner.node], flock.startsCount)
        flock.pass(seconds: 60)
        switch act {
        case .machines(let act): outcome = await flock.perform(act)
        case .strike, .shelveBriefly, .importHistory: return .unavailable
        case .boot(let sensor): states[sensor] = StateWord.sibling(of: sensor.series.metric).map { [$0] }
        case .setCue(let isOn):
            cueValue = isOn ? 1 : 0
            reporting.insert(.cue)
        case .keepFile: edits.file = node.plant
        case .announce(let id, let place):
            if manner.number.isMultiple(of: 2) { try await forgetWatches(on: node) }
            try await unattended(on: node) { $0.label([id], [.place: place]) }
        case .swap(let old, let new):
            flock.pass(seconds: Self.errandSeconds)
            reporting = reporting.filter { $0 != old }.union([new].compactMap { $0 })
            guard let new, let unit = new.unit else { break }
            try await unattended(on: node) {
                $0.label([new.id], [.unit(new.series.metric): unit, .sentUnit(new.series.metric): unit])
            }
        case .delete(let id): outcome = try await remove(id, keepsNames: false, on: node)
        case .retire(let id): outcome = try await remove(id, keepsNames: true, on: node)
        default:
            do { outcome = try await request(act, manner) } catch let no as PlantRefusal { return .refused("\(no)") }
            if case .work = act { flock.pass(seconds: Self.errandSeconds) }
        }
        if flock.startsCount != startsCount { watch = LossWatch() }
        hear()
        try await flock.sync()
        try await advanceFittings()
        try await look()
        followCue(after: act, manner)
        return outcome
    }

    /// A node that restarts does so after the cue's last reading, so the others must make do with what they have.
    private func followCue(after act: YearKit.Act, _ manner: Manner) {
        guard let cueValue else { return }
        cues.report(Reading(series: Sensor.cue.series, time: flock.time(), value: cueValue))
        cues.makeRound(under: flock.plant.limitIndex, at: flock.time())
        switch act {
        case .machines(.restart(let node)), .machines(.emptyDisk(let node)): cues.kill(node)
        case .machines(.restore): for node in 0..<3 { cues.kill(node) }
        default: break
        }
        cues.makeRound(under: flock.plant.limitIndex, at: flock.time())
        judge = manner.number % 3
    }

    /// Makes all watches younger than the last inventory.
    private func forgetWatches(on node: BareNode) async throws {
        try await node.change(by: nil) { for page in $0.plant.facts.all(of: "watch") { $0.remove(page.key) } }
    }

    private func unattended(on node: BareNode, _ edit: (inout PlantDraft) -> Void) async throws {
        let (hearing, listed) = (audience(in: flock.plant).hearing, inventory())
        await node.book.review(with: PlantReview.unattended(hearing: { _ in hearing }, inventory: { _ in listed }))
        moved += try await node.change(by: nil, edit).movedSensors
        await node.book.review(with: nil)
    }

    private func request(_ act: YearKit.Act, _ manner: Manner) async throws -> Outcome {
        let node = flock.nodes[manner.node]
        let draft = try await node.change(by: CoreEdits.author) { try edits.make(act, in: &$0) }
        if draft.plant.facts.digest != draft.before.facts.digest {
            edits.changes[manner.number] = node.disk.changes.last
        }
        var search = DraftLosses(draft) { audience(in: $0).hearing }
        return try await settle(search.find(in: inventory()), areAccepted: manner.acceptsLosses, on: node)
    }

    private func settle(_ losses: [Loss], areAccepted: Bool, on node: BareNode) async throws -> Outcome {
        if !losses.isEmpty { try await node.change(by: nil) { $0.settle(losses, areAccepted: areAccepted) } }
        return .done(loses: Set(losses.filter { !$0.cuts.isEmpty }.map { $0.origin.device.text }))
    }

    private func remove(_ id: String, keepsNames: Bool, on node: BareNode) async throws -> Outcome {
        let losses = protection.losses(without: inventory(only: id))
        reporting = reporting.filter { $0.id != id }
        if keepsNames {
            retired.insert(id)
        } else {
            edits.rows[id] = nil
            try await node.change(by: nil) { draft in
                for fact in draft.plant.facts.all(of: NameEntry.kind, about: id) { draft.remove(fact.key) }
            }
            for number in edits.changes.keys {
                edits.changes[number]?.edits.removeAll { $0.key.kind == NameEntry.kind && $0.key.subject == id }
            }
        }
        return try await settle(losses, areAccepted: true, on: node)
    }

    private func hear() {
        for sensor in reporting {
            edits.rows[sensor.id] = DeviceRow(
                device: sensor.series.device, metrics: [sensor.series.metric] + states[sensor, default: []],
                firstSeen: edits.rows[sensor.id]?.firstSeen ?? flock.time(), lastHeard: flock.time(), isHidden: false,
                readings: 1)
            retired.remove(sensor.id)
        }
    }

    private func advanceFittings() async throws {
        for record in flock.plant.fittingRecords.values.joined().sorted(by: { $0.key < $1.key }) where flock.hasStore {
            let rows = [record.fitting.old, record.fitting.new].compactMap { edits.rows[$0.text] }
            try await unattended(on: flock.nodes[flock.sender]) { draft in
                var course = draft.plant.record(of: record.key).map(FittingCourse.init)
                course?.advance(in: &draft, seeing: rows)
            }
            guard record.fitting.takenOver == nil, flock.plant.record(of: record.key)?.fitting.takenOver != nil else {
                continue
            }
            try await look()
            retired.insert(record.fitting.old.text)
        }
    }

    private func look(seen: Set<Metric> = []) async throws {
        watch.take(inventory(), listedAfter: flock.plant)
        watch.look(at: protection, seen: seen, time: flock.time(of: flock.sender))
        if watch.hasUnsaved, flock.hasStore {
            try await flock.nodes[flock.sender].change(by: nil) {
                watch = watch.save(into: &$0, hearing: audience(in: $0.plant).hearing)
            }
        }
    }

    private func inventory(only id: String? = nil) -> Inventory {
        var inventory = Inventory()
        for (own, row) in edits.rows where own == id ?? own && !retired.contains(own) {
            inventory.add(row.device, row.metrics, lastHeard: row.lastHeard)
        }
        return inventory
    }

    private var protection: Protection { Protection(flock.plant, hearing: audience(in: flock.plant).hearing) }

    func audience(in plant: PlantState) -> (audience: Audience, hearing: RuleHearing) {
        let key = Set([SetupKind.receiver.rawValue, Fallback.kind, Rota.kind].flatMap(plant.facts.all(of:)))
        if let known = audiences[key] { return known }
        let audience = Audience().following(plant).adding(receiversOf: plant)
        let made = (audience, RuleHearing(audience))
        audiences[key] = made
        return made
    }

    func sender(at _: Mishap?) -> CoreSender {
        var sender = CoreSender(flock.plant, audience(in: flock.plant).audience, at: flock.time(of: flock.sender))
        (sender.limits.situation, sender.readingTime) = (cues.situation(on: judge), flock.time())
        return sender
    }

    func rings(at mishap: Mishap, of sensors: [Sensor], awaited _: Set<PhoneCall>) -> Set<PhoneCall> {
        let sender = sender(at: mishap)
        return Set(
            sensors.flatMap { one in sender.phones(at: mishap, of: one).map { PhoneCall(sensor: one.id, phone: $0) } })
    }

    /// A trouble is an alarm only if it lasts, so the watch looks once more.
    func lossAlarms(areAwaited _: Bool) async throws -> [String] {
        guard !watch.troubles.isEmpty else { return [] }
        try await look()
        let told = watch.troubles.filter { sender(at: nil).phones(of: $0).contains(World.office) }
        try await look(seen: Set(told.map { $0.key }))
        return told.map { $0.words }
    }

    func unheard() -> Set<String>? {
        let gaps = protection.gaps(in: inventory()) { _ in true }
        return Set(gaps.compactMap { if case .nobody(let series, _, _, nil) = $0 { series.device.text } else { nil } })
    }

    func views(until _: ([NodeView]) -> Bool) async throws -> [NodeView] {
        try await flock.sync()
        return flock.nodes.map { node in
            let (facts, names) = (node.plant.facts, node.plant.names)
            var view = NodeView(settings: "\(facts.digest) \(names.digest)")
            for fact in [SetupKind.person, .key].flatMap({ facts.all(of: $0.rawValue) }) where !fact.value.isRemoved {
                let area = fact.value["place"].map(Place.init)
                view.admitted[fact.key.subject] = Set(
                    edits.rows.values.compactMap { row in
                        names.places[row.device].flatMap { area?.contains($0) } == true ? row.device.text : nil
                    })
            }
            guard node === flock.nodes[flock.sender] else { return view }
            let id = Sensor.bystander.id
            view.isBystanderFree = facts.all.allSatisfy { fact in
                !searched.insert(fact).inserted || (fact.key.subject != id && !fact.value.text.contains(id))
            }
            return view
        }
    }
}
