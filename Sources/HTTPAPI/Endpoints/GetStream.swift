import Gate
import HTTPServer
import HTTPTypes
import NIOCore
import Ports
import ServiceLifecycle
import Telemetry

/// `GET /stream`: the cluster's scored readings as server-sent events, until the client disconnects or the node stops.
extension Handlers {
    func getStream(_ call: Call) throws(Problem) -> Answer {
        let filter = try LiveFilter(try call.query())
        let headers: HTTPFields = [
            .contentType: MediaType.eventStream, .cacheControl: "no-store", .accelBuffering: "no",
        ]
        var answer = Answer(headers: headers, body: .stream { _ in })
        // Compression would buffer events and delay them.
        answer.isCompressible = false
        if call.method == .head { return answer }
        guard let permit = permits.take() else {
            throw .retryLater(
                .streamsFull, "this node has reached its limit of \(settings.streamsMax) streams: use another node",
                seconds: HTTPLimits.retryAfterSeconds)
        }
        let lastEventID = call.headers[.lastEventID]
        answer.body = .stream { stream in
            // This closure holds the permit, because the node releases the feed only with its next batch.
            defer { withExtendedLifetime(permit) {} }
            let feed = StreamFeed(permits: permits, channel: call.channel)
            let heartbeat = call.channel.eventLoop.scheduleRepeatedTask(
                initialDelay: settings.streamHeartbeat, delay: settings.streamHeartbeat
            ) { _ in feed.beat() }
            defer { heartbeat.cancel() }
            try await withGracefulShutdownHandler {
                try await send(feed, to: call.caller, through: filter, after: lastEventID, in: &stream)
            } onGracefulShutdown: {
                feed.end()
            }
        }
        return answer
    }

    @concurrent private func send(
        _ feed: StreamFeed, to caller: Caller, through filter: LiveFilter, after lastEventID: String?,
        in stream: inout AnswerStream
    ) async throws {
        var events = EventWriter()
        events.greet()
        try await stream.write(events.take())
        // Subscribe before the resync, so that a change in between is sent twice rather than lost.
        node.feed.subscribe(feed)
        if let lastEventID {
            try await resync(Resync(lastEventID: lastEventID, now: node.receiptTime()), filter, &events, &stream)
        }
        var pacer = LiveThrottle(filter)
        for await input in feed.inputs {
            // The key may have been revoked since the stream opened.
            guard authenticator.gatekeeper.isStillKnown(caller) else { return }
            switch input {
            case .heartbeat: events.heartbeat()
            case .batch(let batch):
                for reading in pacer.pass(batch) {
                    events.reading(reading, names: node.names, id: batch.time)
                    if events.isFull { try await stream.write(events.take()) }
                }
                for episode in batch.anomalies where filter.accepts(episode) {
                    events.anomaly(episode, names: node.names, id: batch.time)
                    if events.isFull { try await stream.write(events.take()) }
                }
            }
            try await stream.write(events.take())
        }
    }

    @concurrent private func resync(
        _ resync: Resync, _ filter: LiveFilter, _ events: inout EventWriter, _ stream: inout AnswerStream
    ) async throws {
        let answer = await node.readings.latest(filter.latest(since: resync.since))
        events.resync(resync, answer)
        for device in answer.devices {
            for metric in device.metrics {
                events.reading(LiveReading(device: device.device, metric: metric), names: node.names, id: resync.id)
                if events.isFull { try await stream.write(events.take()) }
            }
        }
        try await stream.write(events.take())
    }
}
