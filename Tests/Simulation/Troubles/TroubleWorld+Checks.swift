import Core
import Ports
import Telemetry

extension TroubleWorld {
    /// The promised time from a fault to its message, in seconds.
    private static let promise = 120

    func check() {
        checkHeartbeat()
        for period in periods where age == period.span.lowerBound + Self.promise && period.span.contains(age) {
            checkTold(period.event, since: period.span.lowerBound)
        }
        if age == Self.end - Self.step { checkEnds() }
    }

    private func recent(_ seconds: Int) -> StrideThrough<Int> {
        stride(from: age - seconds, through: age, by: Self.step)
    }

    private func checkHeartbeat() {
        let up = (0..<3).filter { isUp($0) }
        // A deaf node that is alone loses no call.
        let ownFaults = up.flatMap { [Event.diskFull($0)] + (up.count > 1 ? [.deaf($0)] : []) }
        let isBlind = ([.storeAway, .brokerAway] + ownFaults).contains { has($0) }
        expect(!isBlind || lastBeat < age, "the flock is blind, and the heartbeat goes on")
        let isCalm = recent(Self.promise).allSatisfy { time in !periods.contains { $0.span.contains(time) } }
        let isRetrying = periods.contains {
            if case .receiverFails = $0.event { $0.span.lowerBound < age } else { false }
        }
        expect(
            !isCalm || lastBeat == age || isRetrying && age < Self.end - Self.step,
            "all is well, and the heartbeat is missing")
    }

    /// The start of the ids of an event's alarms.
    func prefix(of event: Event) -> String? {
        switch event {
        case .storeAway: "system/store/"
        case .brokerAway: "system/broker/"
        case .crash(let node), .deaf(let node): "system/member[n\(node)]/"
        case .diskFull(let node): "system/disk[n\(node)]/"
        case .receiverFails(let receiver): "system/receiver[r\(receiver)]/"
        case .restart: nil
        }
    }

    /// Whether a receiver's last word about one of the event's alarms is a start.
    private func isTold(_ event: Event, to receiver: Int) -> Bool {
        let about = heard[receiver].filter { message in prefix(of: event).map(message.key.alert.text.hasPrefix) ?? false
        }
        return Dictionary(about.map { ($0.key.alert, $0.key.event) }) { $1 }.values.contains { !$0.isEnd }
    }

    /// A fault is told in time, unless a further one has hit those who would tell. The heartbeat covers that.
    private func checkTold(_ event: Event, since start: Int) {
        let others = periods.filter { $0.event != event && $0.span.overlaps(start - Self.promise..<age + 1) }.map(
            \.event)
        let isHindered = others.contains { other in
            switch other {
            case .crash, .restart, .deaf: true
            case .storeAway, .brokerAway, .diskFull, .receiverFails: false
            }
        }
        switch event {
        // Only a message shows that a receiver fails.
        case .restart, .receiverFails: return
        default: guard !isHindered else { return }
        }
        for receiver in 0..<2 where !others.contains(.receiverFails(receiver)) {
            dutiesCount += 1
            expect(isTold(event, to: receiver), "\(event) is not told to r\(receiver)")
        }
    }

    private func checkEnds() {
        for (receiver, messages) in heard.enumerated() {
            for message in messages {
                let cause = periods.first { prefix(of: $0.event).map(message.key.alert.text.hasPrefix) ?? false }
                expect(cause != nil, "\(message.key.deliveryID) has no cause")
            }
            for (event, _) in periods
            where !periods.contains(where: { $0.event == event && $0.span.lowerBound <= forgottenAt }) {
                expect(!isTold(event, to: receiver), "\(event) is over, and r\(receiver) does not know")
            }
            expect(!isRoutine || messages.isEmpty, "a restart is told")
            guard periods.count == 1, let span = periods.first?.span else { continue }
            expect(messages.count <= 2, "one fault is more than a start and an end")
            if case .diskFull = periods[0].event { continue }
            expect(span.count >= 30 || messages.isEmpty, "a fault as short as a restart is told")
        }
        expect(store.alarms.values.allSatisfy(\.isOver), "an alarm stays open")
    }
}
