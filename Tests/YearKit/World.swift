/// The truth: which freezers there are, and what people mean by their settings. It refers to places and freezers by
/// number, so no new name or sensor can cut anything off.
struct World {
    /// The phone that takes only Starling's own alarms.
    static let office = "office"
    static let workshop = "Workshop"

    struct Freezer {
        /// Those that have served in it, the present one last.
        var sensors: [Sensor]
        /// A replacement that is entered and not yet fitted.
        var awaited: (sensor: Sensor, move: Int, isUnderstood: Bool)?
        /// False while nobody has said what its sensor's metric means.
        var isUnderstood = true
        var isDropped = false
        var mute: Hold?

        var sensor: Sensor { sensors[sensors.count - 1] }
        var isSettled: Bool { awaited == nil && isUnderstood }
    }

    enum Hold { case endless, week }

    /// One way for a freezer to ring.
    struct Watch: Hashable {
        enum Hearer: Hashable { case page, anybody, phone(String) }

        let freezer: Int
        let limit: String
        let hearer: Hearer
    }

    var settings = Settings()
    var freezers: [Int: Freezer] = [:]
    /// The sensors that have a second series, of their states.
    var booted: Set<Sensor> = []
    var placeOfWork: Int?
    var isStoreAway = false
    var isRunning = true

    var sensors: [Sensor] { freezers.keys.sorted().compactMap { freezers[$0]?.sensor } }

    func isFreezer(_ freezer: Freezer, in place: Int) -> Bool {
        settings.homes[freezer.sensor.id].map { $0 == place || settings.places[$0]?.parent == place } ?? false
    }

    private func limits(of number: Int, _ freezer: Freezer) -> [String: Settings.Limit] {
        guard freezer.isUnderstood, !freezer.isDropped else { return [:] }
        let covering = settings.limits.filter {
            switch $0.value.scope {
            case .all: true
            case .place(let place): isFreezer(freezer, in: place)
            case .freezer(let own): own == number
            case .kind(let kind): settings.kinds[freezer.sensor.id] == kind
            }
        }
        return covering.filter { id, _ in !covering.values.contains { $0.insteadOf == id } }
    }

    /// A rest excuses no silence.
    private func rests(_ limit: Settings.Limit, at mishap: Mishap, _ freezer: Freezer) -> Bool {
        guard mishap != .probeDies, let clause = limit.clause else { return false }
        return clause == .whileRunning ? !isRunning : settings.holidays.keys.contains { isFreezer(freezer, in: $0) }
    }

    private func limits(of number: Int, _ freezer: Freezer, brokenBy mishap: Mishap) -> [Settings.Limit] {
        limits(of: number, freezer).values.filter { $0.isBroken(by: mishap) && !rests($0, at: mishap, freezer) }
    }

    /// The sensors with a limit that does not apply now.
    var resting: Set<String> {
        let found = freezers.filter { number, freezer in
            limits(of: number, freezer).values.contains { rests($0, at: .reaches(celsius: 0), freezer) }
        }
        return Set(found.values.map { $0.sensor.id })
    }

    /// A rota holds back those whom it names, unless they are its first who would be told.
    private func onDuty(among phones: [String], for freezer: Freezer) -> [String] {
        phones.filter { phone in
            let own = settings.rotas.filter { isFreezer(freezer, in: $0.key) && $0.value.contains(phone) }.values
            return own.isEmpty || own.contains { $0.first(where: phones.contains) == phone }
        }
    }

    private func takers(of freezer: Freezer, isHigh: Bool) -> [String] {
        settings.phones.compactMap { name, rule in
            let takes =
                switch rule {
                case .type: true
                case .nothing: false
                case .high: isHigh
                case .place(let place): isFreezer(freezer, in: place)
                case .devices(let words):
                    words.contains(settings.names[freezer.sensor.id] ?? "")
                        || freezer.sensors.contains { words.contains($0.id) }
                }
            return takes ? name : nil
        }
    }

    private func phones(of freezer: Freezer, isHigh: Bool) -> [String] {
        let takers = takers(of: freezer, isHigh: isHigh)
        guard takers.isEmpty, isHigh, let name = settings.fallback, settings.phones[name] != nil else { return takers }
        return [name]
    }

    func rings(at mishap: Mishap) -> Set<PhoneCall> {
        var rings: Set<PhoneCall> = []
        for (number, freezer) in freezers where freezer.mute == nil {
            if let placeOfWork, isFreezer(freezer, in: placeOfWork) { continue }
            let broken = limits(of: number, freezer, brokenBy: mishap)
            let told = broken.isEmpty ? [] : phones(of: freezer, isHigh: broken.contains { $0.isHigh })
            for phone in onDuty(among: told, for: freezer) {
                rings.insert(PhoneCall(sensor: freezer.sensor.id, phone: phone))
            }
        }
        return rings
    }

    /// The phones whose rules take each sensor, whatever its limits and holds.
    var calls: Set<PhoneCall> {
        Set(
            freezers.values.flatMap { freezer in
                [freezer.sensor, freezer.awaited?.sensor].compactMap { $0 }.flatMap { sensor in
                    phones(of: freezer, isHigh: true).map { PhoneCall(sensor: sensor.id, phone: $0) }
                }
            })
    }

    /// The sensors that would break a limit, whoever hears of it.
    func sensors(breaking mishap: Mishap) -> Set<String> {
        Set(freezers.filter { !limits(of: $0, $1, brokenBy: mishap).isEmpty }.map { $1.sensor.id })
    }

    /// The sensors with a series whose most urgent limit would reach nobody.
    var unheard: Set<String> {
        let found = freezers.filter { number, freezer in
            let all = Array(limits(of: number, freezer).values)
            return [all, all.filter { $0.celsius == nil && booted.contains(freezer.sensor) }].contains { own in
                !own.isEmpty
                    && (freezer.mute == .endless || phones(of: freezer, isHigh: own.contains { $0.isHigh }).isEmpty)
            }
        }
        return Set(found.values.map { $0.sensor.id })
    }

    var admitted: [String: Set<String>] {
        settings.holders.mapValues { holder in
            guard case .person(let place) = holder else { return [] }
            return Set(freezers.values.filter { isFreezer($0, in: place) }.map { $0.sensor.id })
        }
    }

    private var watches: Set<Watch> {
        var all: Set<Watch> = []
        for (number, freezer) in freezers {
            for (id, limit) in limits(of: number, freezer) {
                var hearers = takers(of: freezer, isHigh: limit.isHigh).map(Watch.Hearer.phone)
                if !hearers.isEmpty || !phones(of: freezer, isHigh: limit.isHigh).isEmpty { hearers.append(.anybody) }
                // An exception goes on with the watch of its original.
                for id in [id, limit.insteadOf ?? id] {
                    for hearer in hearers + [.page] { all.insert(Watch(freezer: number, limit: id, hearer: hearer)) }
                }
            }
        }
        return all
    }

    /// The freezers that have lost a watch.
    func losers(since old: World) -> Set<Int> {
        let kept = watches
        let lost = old.watches.filter {
            let isSilenced = freezers[$0.freezer]?.mute == .endless && old.freezers[$0.freezer]?.mute != .endless
            return !kept.contains($0) || (isSilenced && $0.hearer != .page)
        }
        return Set(lost.map { $0.freezer })
    }

    mutating func fit(_ number: Int) {
        guard let awaited = freezers[number]?.awaited.take() else { return }
        freezers[number]?.sensors.append(awaited.sensor)
        freezers[number]?.isUnderstood = awaited.isUnderstood
    }
}
