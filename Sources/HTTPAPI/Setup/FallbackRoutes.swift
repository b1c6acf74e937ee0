import Gate
import HTTPServer
import HTTPTypes
import Plant
import Ports
import Telemetry

/// `/fallback`: the receiver of the high alarms that no receiver's rules admit.
struct FallbackRoutes {
    let handlers: Handlers

    func put(_ call: Call) async throws -> Answer {
        let body = try await handlers.setupBody(call, members: ["receiver"], example: #"{"receiver":"owner"}"#)
        let name = try body.required("receiver")
        // Another node may have added the receiver a moment ago.
        _ = try await handlers.plant.freshPlant()
        guard try await handlers.node.deliveries.receivers().contains(where: { $0.target.name == name }) else {
            throw Problem.notFound("no receiver has this name: /receivers lists all")
        }
        let draft = try await handlers.plant.change(by: call.caller.name) { draft in
            guard !draft.hasOlderNodes else {
                throw PlantRefusal.conflict("nodes of 0.3 know no fallback: upgrade all nodes first")
            }
            draft.set(Fallback(receiver: name))
            draft.reason = "made the receiver \(name) the fallback"
        }
        return answer(draft.plant)
    }

    func delete(_ call: Call) async throws -> Answer {
        answer(try await handlers.plant.change(by: call.caller.name) { $0.remove(Fallback.key) }.plant)
    }

    private func answer(_ plant: PlantState) -> Answer {
        handlers.secret { json in
            json.key("receiver")
            json.value(plant.fallback)
        }
    }
}
