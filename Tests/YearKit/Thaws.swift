/// Premises whose sensors keep reporting while people act, so that alarms are open during the acts.
protocol LivedPremises: Premises {
    /// These sensors are warm from now on, and all others cold.
    func warm(_ sensors: Set<Sensor>)

    /// Waits until each start and end is due.
    /// - Returns: The messages since the last call.
    func settle() async throws -> [PhoneMessage]

    /// The sensors whose value the detector finds fault with. The model has no opinion on that.
    var unusual: Set<String> { get }
}

struct PhoneMessage: CustomStringConvertible {
    enum Word { case start, recovered, otherEnd }
    enum Cause { case limit, silence, other }

    let phone: String
    let alarm: String
    let sensors: Set<String>
    /// Those of them that the message says are still at fault.
    let faulty: Set<String>
    let cause: Cause
    let word: Word

    var description: String { "\(word) of \(alarm) on \(phone)" }
}

/// Lets freezers stay warm across the acts of a year, and checks what the phones have last heard of them.
struct Thaws {
    static let celsius = -5.0

    private struct Conversation: Hashable, Comparable {
        let phone: String
        let alarm: String

        static func < (lhs: Self, rhs: Self) -> Bool { (lhs.phone, lhs.alarm) < (rhs.phone, rhs.alarm) }
    }

    private var warm: Set<Int> = []
    /// The starts that no end has followed, each with those of its freezers that have been warm ever since.
    private var open: [Conversation: (start: PhoneMessage, warm: Set<Int>)] = [:]
    /// Show that the checks had something to check.
    private(set) var (recoveriesCount, otherEndsCount) = (0, 0)

    /// A sensor that leaves a warm freezer is warm until it stops.
    func sensors(in worlds: World...) -> Set<Sensor> {
        Set(worlds.flatMap { world in warm.compactMap { world.freezers[$0]?.sensor } })
    }

    /// One freezer fails or is mended, and now and then all others with it.
    mutating func change(_ choice: Int, in world: World) {
        guard let number = world.freezers.keys.sorted().pick(choice) else { return }
        warm.formSymmetricDifference([number])
        if choice % 5 < 2 { warm = warm.contains(number) ? Set(world.freezers.keys) : [] }
        for key in open.keys { open[key]?.warm.formIntersection(warm) }
    }

    /// - Parameter worlds: The truth before the messages, and after them.
    /// - Returns: The first breach of a law.
    mutating func take(_ messages: [PhoneMessage], between worlds: [World], unusual: Set<String>) -> (
        law: Year.Breach.Law, words: String
    )? {
        let calls = worlds.flatMap { $0.calls }
        for message in messages {
            let key = Conversation(phone: message.phone, alarm: message.alarm)
            guard message.word == .start else {
                let lasting = open.removeValue(forKey: key)?.warm ?? []
                if message.word == .otherEnd { otherEndsCount += 1 } else { recoveriesCount += 1 }
                guard message.word == .recovered, message.cause != .silence, !lasting.isEmpty else { continue }
                return (.falseRecovery, "freezers \(lasting.sorted()) are still warm at the \(message)")
            }
            let own = worlds.flatMap { $0.freezers.filter { message.faulty.contains($0.value.sensor.id) }.keys }
            // A phone that has heard of an alarm also hears how it goes on.
            let isKnown = open.updateValue((message, warm.intersection(own)), forKey: key) != nil
            let isDue = isKnown || calls.contains { $0.phone == message.phone && message.sensors.contains($0.sensor) }
            if message.cause == .limit, !isDue { return (.wrongPhone, "nothing calls for the \(message)") }
        }
        return worlds.last.flatMap { checkLastWords(in: $0, unusual: unusual) }
    }

    private func checkLastWords(in world: World, unusual: Set<String>) -> (law: Year.Breach.Law, words: String)? {
        let due = world.rings(at: .reaches(celsius: Self.celsius))
        let (thawing, starts) = (
            Set(sensors(in: world).map { $0.id }), open.sorted { $0.key < $1.key }.map { $1.start }
        )
        for call in due.sorted(by: { $0.description < $1.description }) where thawing.contains(call.sensor) {
            if starts.contains(where: {
                $0.phone == call.phone && $0.cause == .limit && $0.sensors.contains(call.sensor)
            }) {
                continue
            }
            return (.silence, "the last word is no alarm on \(call), which is warm")
        }
        let guarded = thawing.intersection(world.sensors(breaking: .reaches(celsius: Self.celsius)))
        let stale = starts.first {
            // An incident also has unusual values. A new sender may need the store to learn of its members.
            if $0.sensors.count > 1 {
                return $0.cause == .limit && $0.sensors.isDisjoint(with: guarded.union(unusual)) && !world.isStoreAway
            }
            return $0.cause == .silence || ($0.cause == .limit && $0.sensors.isDisjoint(with: guarded))
        }
        return stale.map { (.missingEnd, "no end has followed the \($0)") }
    }
}
