import Gate
import MQTTCore
import Platform
import Ports
import Telemetry

/// The readings of one batch of messages, on their way into the log.
struct Offer {
    /// Maximum number of readings offered at once, which leaves room in the node's queue for other senders.
    static let partReadingsMax = 50_000

    let batch: ReadingBatch
    let gate: AdmissionGate
    /// The number of leading readings that the log has taken.
    var done = 0
    var isRated = false
}

/// Turns messages into readings and offers them to the node, as `Intake` does for HTTP.
extension Reader {
    /// Maximum number of readings in one batch of messages. Only payloads made to exhaust memory reach it.
    private static let batchReadingsMax = 1_000_000

    func ingest(_ messages: [MQTTMessage]) {
        let (node, now) = (service.node, clock.moment)
        let (receivedAt, catalogue) = (node.receiptTime(), node.names)
        let gate = AdmissionGate(service.admission, of: .anonymous, rating: .wholeBody)
        var builder = ReadingBatch.Builder(receivedAt: receivedAt)
        var places: [Series: UInt32?] = [:]
        var refused: [DeviceID: Int] = [:]
        for message in messages {
            var meaning = interpreter.meaning(of: message, receivedAt: receivedAt)
            if builder.count + meaning.samples.count > Self.batchReadingsMax {
                meaning = Meaning(fault: (.unreadable, "too many values arrived at once"))
            }
            tally.note(message, meaning, at: receivedAt)
            if meaning.isBirth { problems.publishAllAgain() }
            // The values of a message share one time of receipt, unless a series occurs twice.
            var (stamp, stamped): (Instant?, Set<UInt32>) = (nil, [])
            for sample in meaning.samples {
                let series = sample.series
                let known = places[series] ?? (gate.hasRoom(for: series) ? builder.add(series) : nil)
                places[series] = .some(known)
                guard let place = known else {
                    refused[series.device, default: 0] += 1
                    continue
                }
                if sample.time == nil, !stamped.insert(place).inserted { (stamp, stamped) = (nil, [place]) }
                let time = sample.time ?? stamp ?? node.receiptTime()
                if sample.time == nil { stamp = time }
                builder.append(series: place, time: time, value: sample.value == 0 ? 0 : sample.value)
                naming.note(sample, catalogue)
                // With several readers, none hears all messages of a device.
                let expiry = service.settings.readers == 1 ? sample.labels.expiry : nil
                if service.settings.readers == 1 {
                    presence.expect(sensorsOf: series.device, in: interpreter.discovery, now)
                }
                presence.hear(series, expiry: expiry, receivedAt: receivedAt, now)
            }
            for (device, isOnline) in meaning.availability { presence.note(device, isOnline: isOnline, at: receivedAt) }
        }
        noteRefused(refused, reason: gate.noRoom)
        offer = Offer(batch: builder.build(), gate: gate)
        offerNextPart()
    }

    private func noteRefused(_ refused: [DeviceID: Int], reason: String) {
        guard !refused.isEmpty else { return }
        let total = refused.values.reduce(0, +)
        tally.add(total, to: .rejected)
        service.node.countRejected(total)
        service.node.noteRejected(
            refused.map { Rejection(device: $0.key, readings: $0.value, field: "type", reason: reason) }, from: "mqtt")
    }

    func offerNextPart() {
        guard let current = offer, current.done < current.batch.count else { return finish(.done) }
        if !current.isRated, let (rejection, seconds) = current.gate.rate(current.batch) {
            let reason = "\(rejection.device?.text ?? "a device") sends more than --device-rate allows"
            return post(.ingested(.later(seconds: seconds, reason: reason)))
        }
        offer?.isRated = true
        let part = current.batch.slice(current.done..<min(current.batch.count, current.done + Offer.partReadingsMax))
        service.node.offer(part) { refusal in
            Task { await self.noteAnswer(refusal, to: part) }
        }
    }

    private func noteAnswer(_ refusal: AcceptError?, to part: ReadingBatch) {
        let wait: (seconds: Int, reason: String)
        switch refusal {
        case nil:
            offer?.gate.admit(part.series)
            offer?.done += part.count
            tally.add(part.count, to: .readings)
            return offerNextPart()
        case .draining: return finish(.unable(reason: "this node is shutting down"))
        case .logFailed(let why), .unfit(let why):
            return finish(.unable(reason: "this node's ingest log takes no readings: \(why)"))
        case .overloaded(let seconds): wait = (seconds, "this node is overloaded")
        case .logFull(let seconds): wait = (seconds, "this node's ingest log is full, because the store is behind")
        case .diskFull(let seconds): wait = (seconds, "this node's disk is full")
        }
        post(.ingested(.later(seconds: wait.seconds, reason: wait.reason)))
    }

    private func finish(_ outcome: IngestOutcome) {
        offer.take()?.gate.release()
        post(.ingested(outcome))
    }
}
