import Formats
import Gate
package import HTTPTypes
package import Logging
import NIOCore
import Ports

/// Answers every request but those that post readings.
package protocol Endpoints: Sendable {
    /// - Parameter method: That of the route's operation, so `GET` for a `HEAD`.
    func answer(_ call: Call, at route: Route, by method: HTTPRequest.Method) async throws -> Answer
    func signInPage(_ status: HTTPResponse.Status, for request: Request) -> Answer
}

/// The processing common to all requests: request ID, authentication, routing, error responses, gzip, `HEAD`, metrics,
/// and draining unread bodies.
///
/// It is one type rather than a middleware stack because microseconds matter for `POST /data`.
package struct FrontDoor: Sendable {
    /// What the connection does with a request after its head.
    enum Step {
        /// Collects a small body for `Intake.ingest` on the event loop.
        case collect(any WriteFormat, Caller)
        /// Runs `serve` in a task.
        case run(Caller)
        case answer(EarlyAnswer)
    }

    /// An answer that the head alone decides. The connection discards the body.
    struct EarlyAnswer {
        let answer: Answer
        /// Delays the answer, to slow down clients that retry at once.
        var pause = TimeAmount.zero
        let closes: Bool
        let isStranger: Bool
    }

    package let router: Router
    package let endpoints: any Endpoints
    package let authenticator: Authenticator
    package let intake: Intake
    package let origins: Origins
    package let connections: ConnectionCount
    package let metrics: HTTPMetrics
    let ids = RequestIDs()
    package let logger: Logger

    package init(
        router: Router, endpoints: any Endpoints, authenticator: Authenticator, intake: Intake, origins: Origins,
        connections: ConnectionCount, metrics: HTTPMetrics, logger: Logger
    ) {
        self.router = router
        self.endpoints = endpoints
        self.authenticator = authenticator
        self.intake = intake
        self.origins = origins
        self.connections = connections
        self.metrics = metrics
        self.logger = logger
    }

    // MARK: On the event loop

    /// Authenticates before dispatching, so that unauthenticated clients learn nothing about the routes.
    func screen(_ request: Request, on channel: any Channel, hasDeclinedTLS: Bool) -> Step {
        if hasDeclinedTLS, !authenticator.admitsInClear(request) {
            return .answer(
                EarlyAnswer(
                    answer: request.dialect.answer(.needsTLS),
                    pause: request.shownKey == nil ? .zero : HTTPLimits.wrongKeyPause, closes: true, isStranger: true))
        }
        if let answer = origins.preflight(request.method, request.headers) {
            return .answer(EarlyAnswer(answer: answer, closes: request.hasBody, isStranger: isStranger(.anonymous)))
        }
        let caller: Caller
        do {
            caller = try authenticator.caller(of: request, from: channel.remoteAddress?.ipAddress)
        } catch {
            return .answer(denial(error, to: request))
        }
        if let problem = originProblem(request, of: caller) {
            return .answer(
                EarlyAnswer(
                    answer: request.dialect.answer(problem), closes: request.hasBody, isStranger: isStranger(caller)))
        }
        guard request.isSmallWrite, let format = try? intake.format(of: request) else { return .run(caller) }
        let share = LoopShare.ofThisThread()
        let (waited, isOverloaded) = share.lag.check(at: request.start, channel.eventLoop)
        let node = intake.node
        guard let refusal = isOverloaded ? node.refuseForOverload() : node.refusal(waited: waited.nanoseconds / 1_000)
        else { return .collect(format, caller) }
        let answer = request.dialect.answer(Problem(refusal))
        let pause = share.refusals.pause(at: request.start)
        return .answer(EarlyAnswer(answer: answer, pause: pause, closes: false, isStranger: false))
    }

    private func denial(_ problem: Problem, to request: Request) -> EarlyAnswer {
        let isUnknown = problem.kind == .unauthorized
        let wantsPage =
            problem.detail != Problem.unknownPerson.detail && request.route?.purpose == .dashboard
            && (request.method == .get || request.method == .head)
            && MediaType.preferred(of: [MediaType.json, "text/html"], by: request.headers[.accept]) == "text/html"
        return EarlyAnswer(
            answer: wantsPage
                ? endpoints.signInPage(problem.kind.status, for: request) : request.dialect.answer(problem),
            pause: isUnknown && request.shownKey != nil ? HTTPLimits.wrongKeyPause : .zero,
            // A flood of small requests with bad keys costs less on open connections than on new ones.
            closes: !(isUnknown && request.isSmall) && request.hasBody, isStranger: true)
    }

    private func originProblem(_ request: Request, of caller: Caller) -> Problem? {
        guard !request.isForSenders || request.headers.isFromBrowser else { return nil }
        let headers = request.headers
        // Only the reader of a message knows its link, and may open it in any page.
        guard request.route?.purpose != .link else { return nil }
        if origins.isForeign(host: headers.host), !request.isForSenders || origins.isDisallowedOrigin(headers) {
            return .foreignHost
        }
        var isPage = request.route?.purpose == .session
        if case .holder = caller, request.shownKey == nil { isPage = true }
        return origins.isForged(request.method, headers, isPage: isPage, authority: headers.host) ? .crossOrigin : nil
    }

    /// True if this node requires keys and the caller has none. The node reads little of such a caller's unwanted body.
    private func isStranger(_ caller: Caller) -> Bool {
        if case .holder = caller { false } else { !authenticator.gatekeeper.isOpen }
    }

    // MARK: In a task

    /// Runs the endpoint and sends its answer.
    func serve(_ call: Call) async {
        let request = call.request
        var answer: Answer
        do {
            answer = try await self.answer(to: call, at: request.route)
        } catch let problem as Problem {
            answer = request.dialect.answer(problem)
        } catch is ConnectionLost {
            return call.link.execute { $0.abandon() }
        } catch {
            logger.error(
                "a request failed with an unexpected error",
                metadata: [
                    "request_id": "\(request.id)", "route": "\(request.route?.template ?? "none")", "error": "\(error)",
                ])
            answer = request.dialect.answer(.unforeseen(id: request.id))
        }
        record(&answer, to: request)
        // A stream that fails ends without its last chunk, so the client can tell that it is incomplete.
        do { try await send(answer, to: call) } catch { call.link.execute { $0.close() } }
    }

    private func answer(to call: Call, at route: Route?) async throws -> Answer {
        guard let route else { throw Problem.unknownPath }
        guard let operation = route.operation(for: call.method) else {
            if call.method == .options { return Answer(.noContent, headers: [.allow: route.allow]) }
            throw Problem(
                kind: .methodNotAllowed, detail: "this path allows only \(route.allow)", headers: [.allow: route.allow])
        }
        if operation.takesReadings, !call.request.asksForDryRun { return try await intake.readAndIngest(call) }
        return try await endpoints.answer(call, at: route, by: operation.method)
    }

    // MARK: Outbound

    /// Adds the CORS headers to an answer and counts it in the metrics.
    func record(_ answer: inout Answer, to request: Request) {
        origins.mark(&answer, to: request.headers)
        metrics.count(
            route: request.route, method: request.method, status: answer.status,
            duration: .nanoseconds((NIODeadline.now() - request.start).nanoseconds))
    }

    private func send(_ answer: Answer, to call: Call) async throws {
        var answer = answer
        var framing = call.request.framing
        if !call.body.isAtEnd { framing.closes = true }
        let (id, isStranger) = (call.request.id, isStranger(call.caller))
        guard case .stream(let write) = answer.body else {
            if case .buffer(let whole) = answer.body, answer.isCompressible,
                whole.readableBytes >= HTTPLimits.gzipBytesMin,
                mayPack(for: call, headers: &answer.headers)
            {
                answer.body = .buffer(GzipEncoder.packed(whole))
            }
            return call.link.execute { [answer, framing] in
                $0.write(answer, id: id, framing: framing)
                $0.finish(closes: framing.closes, isStranger: isStranger)
            }
        }
        // HTTP/1.0 has no chunked encoding, so closing the connection ends a body of unknown length.
        if framing.isOld { framing.closes = true }
        let packs = answer.isCompressible && mayPack(for: call, headers: &answer.headers)
        call.link.execute { [answer, framing] in $0.write(answer, id: id, framing: framing) }
        if !framing.isHead {
            var stream = AnswerStream(link: call.link, isChunked: !framing.isOld, gzip: packs ? GzipEncoder() : nil)
            try await write(&stream)
            try await stream.finish()
        }
        call.link.execute { [framing] in $0.finish(closes: framing.closes, isStranger: isStranger) }
    }

    private func mayPack(for call: Call, headers: inout HTTPFields) -> Bool {
        headers.append(HTTPField(name: .vary, value: "Accept-Encoding"))
        guard MediaType.acceptsGzip(call.headers[.acceptEncoding]) else { return false }
        headers[.contentEncoding] = "gzip"
        return true
    }
}

extension Problem {
    package static let unknownPath = notFound("no such path: /openapi.json lists all paths")

    static let needsTLS = badRequest(
        "without TLS, this node takes only a POST with a key that may do nothing but send: make one on the Set-up page")

    static func unforeseen(id: String) -> Problem {
        Problem(kind: .internalError, detail: "the node's log has the reason under request id \(id)")
    }
}
