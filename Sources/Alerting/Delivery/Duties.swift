package import Plant
import Ports
import Telemetry

/// The rotas of a plant, with the receivers that their names stand for (docs/develop/decisions/0078).
package struct Duties: Hashable, Sendable {
    struct Duty: Hashable, Sendable {
        let rota: Rota
        let calendars: [PlaceCalendar]
        /// The names of the receivers behind each name of the rota.
        fileprivate let phones: [String: Set<String>]

        func has(_ receiver: String) -> Bool { phones.values.contains { $0.contains(receiver) } }

        /// Who only stands in is not held back before or after that swap.
        func binds(_ receiver: String, at time: Instant) -> Bool {
            rota.turns.contains { turn in
                turn.span?.contains(time) != false && turn.who.contains { phones[$0]?.contains(receiver) == true }
            }
        }

        /// The receivers of the one on duty, and of each who comes next.
        func line(at time: Instant, on clock: LocalClock) -> [Set<String>] {
            rota.who(at: time, calendars, on: clock).compactMap { phones[$0] }
        }
    }

    private var byPlace: [Place: Duty] = [:]

    package init() {}

    package init(_ plant: PlantState) {
        let rotas = plant.rotas
        guard !rotas.isEmpty else { return }
        let owned = plant.phones
        for (place, rota) in rotas {
            let phones = rota.turns.flatMap(\.who).map { ($0, owned[SetupKind.folded($0), default: []].union([$0])) }
            byPlace[place] = Duty(
                rota: rota, calendars: plant.limitIndex.calendars.around(place),
                phones: Dictionary(phones) { first, _ in first })
        }
    }

    var isEmpty: Bool { byPlace.isEmpty }
    var places: [Place] { byPlace.keys.sorted { $0.text < $1.text } }

    /// The rotas of a place and of those around it that name a receiver.
    func of(_ receiver: String, in place: Place?) -> [Duty] {
        place.map(byPlace.around)?.filter { $0.has(receiver) } ?? []
    }
}
