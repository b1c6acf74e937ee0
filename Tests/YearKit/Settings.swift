/// The part of the `World` that an undo or a kept file can put back.
struct Settings: Equatable {
    /// A shop, or a room in one.
    struct Place: Equatable {
        var name: String
        var parent: Int?
    }

    struct Limit: Equatable {
        enum Scope: Equatable { case all, place(Int), freezer(Int), kind(String) }
        enum Clause { case whileRunning, whileOpen }

        let scope: Scope
        /// Nil for a limit on the probe's state.
        let celsius: ClosedRange<Double>?
        let isHigh: Bool
        var insteadOf: String?
        var clause: Clause?

        func isBroken(by mishap: Mishap) -> Bool {
            switch mishap {
            case .reaches(let value): celsius?.contains(value) == false
            case .probeFails: celsius == nil
            case .probeDies: true
            }
        }
    }

    enum Rule: Equatable {
        case type, high, nothing
        case place(Int)
        /// Names and ids.
        case devices(Set<String>)
    }

    enum Holder: Equatable { case key, person(place: Int) }

    var places: [Int: Place] = [:]
    /// Each sensor's name, place and kind.
    var names: [String: String] = [:]
    var homes: [String: Int] = [:]
    var kinds: [String: String] = [:]
    var limits: [String: Limit] = [:]
    var phones: [String: Rule] = [:]
    var fallback: String?
    /// By their places: who is on duty and who comes next, and whether there are holidays.
    var rotas: [Int: [String]] = [:]
    var holidays: [Int: Bool] = [:]
    var holders: [String: Holder] = [:]

    func path(_ number: Int) -> String {
        guard let place = places[number] else { return "" }
        return place.parent.map { path($0) + "/" + place.name } ?? place.name
    }

    mutating func forget(_ sensor: String) { (names[sensor], homes[sensor], kinds[sensor]) = (nil, nil, nil) }

    func text(of rule: Rule) -> String {
        switch rule {
        case .type: "only type \(Sensor.Make.usual.rawValue)"
        case .high: "only high"
        case .nothing: "nothing"
        case .place(let place): "only place \(path(place))"
        case .devices(let words): "only device " + words.sorted().joined(separator: "|")
        }
    }

    /// A rule keeps a sensor that gets a new name, by its id if another has that name too (docs/reference/changes.md).
    mutating func rename(to new: [String: String]) {
        let old = exchange(&names, with: new)
        for case (let phone, .devices(let words)) in phones {
            let followed = words.flatMap { word in
                let bearers = old.keys.filter { old[$0] == word }
                return bearers.isEmpty
                    ? [word]
                    : bearers.map { id in
                        new[id] == word || new.values.count { $0 == new[id] } == 1 ? new[id] ?? id : id
                    }
            }
            phones[phone] = .devices(Set(followed))
        }
    }

    mutating func apply(file: Settings) {
        let edited = file.phones.filter { phones[$0.key] != $0.value }
        rename(to: names.merging(file.names) { $1 })
        homes.merge(file.homes) { $1 }
        kinds.merge(file.kinds) { $1 }
        limits.merge(file.limits) { $1 }
        phones.merge(edited) { $1 }
    }

    /// - Returns: nil if one of the change's settings has been changed again.
    func undoing(from old: Settings, to new: Settings) -> Settings? {
        var (result, isOvertaken) = (self, false)
        func reverted<Key, Value: Equatable>(_ part: (Settings) -> [Key: Value]) -> [Key: Value] {
            var values = part(result)
            for key in Set(part(old).keys).union(part(new).keys) where part(old)[key] != part(new)[key] {
                isOvertaken = isOvertaken || part(self)[key] != part(new)[key]
                values[key] = part(old)[key]
            }
            return values
        }
        result.rename(to: reverted { $0.names })
        (result.places, result.homes) = (reverted { $0.places }, reverted { $0.homes })
        (result.limits, result.phones) = (reverted { $0.limits }, reverted { $0.phones })
        (result.holders, result.kinds) = (reverted { $0.holders }, reverted { $0.kinds })
        (result.rotas, result.holidays) = (reverted { $0.rotas }, reverted { $0.holidays })
        result.fallback = reverted { $0.fallback.map { [0: $0] } ?? [:] }[0]
        return isOvertaken ? nil : result
    }
}
