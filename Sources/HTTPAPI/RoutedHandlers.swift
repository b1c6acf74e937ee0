import Gate
import HTTPServer
import HTTPTypes
import Platform
import Ports

/// Passes each request of the server to its handler in the route table.
struct RoutedHandlers: Endpoints {
    let handlers: Handlers

    func answer(_ call: Call, at route: Route, by method: HTTPRequest.Method) async throws -> Answer {
        guard let action = RouteTable.rows[route]?.action(of: method) else { throw Problem.unknownPath }
        guard action.effect != nil || method == .get || method == .head || !call.asksForDryRun else {
            throw Problem.badParameter("dry_run", "is not offered here, and nothing was done: leave it out to go ahead")
        }
        guard let handler = action.handler else { throw Problem.unknownPath }
        // Senders and health checks, which come all day, read nothing from the store.
        if action.operation.scope ?? .ingest != .ingest {
            Metronome.stir()
            await handlers.node.intake.storeHeld()
        }
        var handlers = handlers
        if !call.caller.places.isEmpty { handlers.node = PlaceView(handlers.node, places: call.caller.places) }
        let answer =
            if let effect = action.effect { try await ChangeRequest(call, handlers).answer(with: handler, effect) } else
            { try await handler(handlers)(call) }
        // Whoever hears that a change is made must also hear if the store loses it.
        if method != .get, method != .head { await handlers.settings.witness?.save() }
        return answer
    }

    func signInPage(_ status: HTTPResponse.Status, for request: Request) -> Answer {
        handlers.signInPage(status, in: request.language)
    }
}
