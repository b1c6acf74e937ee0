package import NIOCore
package import Ports
package import Telemetry

/// Writes server-sent events (WHATWG HTML, 9.2). JSON has no line ends of its own, so each event is one `data` line.
package struct EventWriter {
    private var json = JSONWriter(capacity: HTTPLimits.streamPartBytes * 2)

    package init() {}

    package var isFull: Bool { json.count >= HTTPLimits.streamPartBytes }

    package mutating func take() -> ByteBuffer { json.takeBuffer() }

    /// Writes the preamble, which confirms that the stream is open and sets the reconnection delay.
    package mutating func greet() {
        json.writeRaw(": starling\nretry: ")
        json.writeLine(String(HTTPLimits.streamRetryMilliseconds))
        json.endLine()
    }

    package mutating func heartbeat() {
        json.writeRaw(": heartbeat\n\n")
    }

    package mutating func reading(_ reading: LiveReading, names: NameCatalogue, id: Instant) {
        begin("reading", id)
        json.write(reading, names: names)
        end()
    }

    package mutating func anomaly(_ episode: AnomalyEpisode, names: NameCatalogue, id: Instant) {
        begin("anomaly", id)
        json.write(episode, names: names)
        end()
    }

    /// Announces that the following events replay state that the client may have missed.
    package mutating func resync(_ resync: Resync, _ answer: LatestAnswer) {
        begin("resync", resync.id)
        json.object { json in
            json.key("since")
            json.value(resync.since)
            json.key("devices")
            json.value(answer.devices.count)
            if !answer.missing.isEmpty {
                json.key("partial")
                json.array(answer.missing) { $0.value($1) }
            }
        }
        end()
    }

    private mutating func begin(_ event: StaticString, _ id: Instant) {
        json.writeRaw("event: ")
        json.writeRaw(event)
        json.writeRaw("\nid: ")
        json.writeTime(id)
        json.writeRaw("\ndata: ")
    }

    private mutating func end() {
        json.endLine()
        json.endLine()
    }
}
