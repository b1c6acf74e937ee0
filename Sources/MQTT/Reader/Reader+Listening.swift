import MQTTCore
import Ports
import ServiceLifecycle

/// Listens to all topics of the broker, on a connection of its own, so that the reader's session stays as it is.
extension Reader {
    /// Well within the keep-alive time.
    private static let pingPeriod = Duration.seconds(1)

    func listen(seconds: Int) async -> TopicSurvey? {
        guard !isListening else { return nil }
        isListening = true
        defer { isListening = false }
        return await survey(seconds: seconds, UnreadTopics(interpreter))
    }

    /// Runs off the actor, because a busy broker must not hold up readings.
    private nonisolated func survey(seconds: Int, _ none: UnreadTopics) async -> TopicSurvey {
        let (address, id) = (settings.address, "starling\(flock)L\(UInt16.random(in: 0...UInt16.max))")
        var session = ListeningSession(login: MQTTLogin(clientID: id, user: address.user, password: address.password))
        var (topics, ticks) = (none, 0)
        // The link reads only on demand, so few events wait.
        let (events, input) = AsyncStream.makeStream(of: SessionEvent.self)
        let link = BrokerLink(0, to: address) { input.yield($0) }
        let timer = Task {
            while (try? await Task.sleep(for: Self.pingPeriod)) != nil { input.yield(.tick(isReader: true)) }
        }
        defer {
            timer.cancel()
            link.send(ClientPacket.disconnect.bytes(ListeningSession.version))
            link.close()
        }
        link.open()
        for await event in events {
            let step = session.handle(event)
            for message in step.messages { topics.note(message) }
            link.send(step.packets.flatMap { $0.bytes(ListeningSession.version) })
            if case .tick = event { ticks += 1 } else { link.readMore() }
            if ticks >= seconds || session.trouble != nil || Task.isShuttingDownGracefully { break }
        }
        var survey = topics.result
        if let trouble = session.trouble {
            survey.trouble = trouble
        } else if ticks < seconds {
            survey.trouble = "the node is shutting down: listen again later"
        } else if !session.isListening {
            survey.trouble = "the broker has not answered: check that it runs"
        }
        return survey
    }
}
