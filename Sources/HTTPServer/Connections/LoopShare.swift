import NIOCore
import NIOPosix

/// What the connections of one event loop share, so that a refusal costs little during an overload.
final class LoopShare {
    private struct Beat: Hashable {
        let loop: ObjectIdentifier
        let time: NIODeadline
    }

    /// A pause may be longer by one part in this many.
    private static let pauseParts: Int64 = 16

    let lag = LoopLag()
    var refusals = RefusalPace()
    var date = HTTPDate()
    private var paused: [Beat: [() -> Void]] = [:]

    /// Each thread accesses only its own instance.
    nonisolated(unsafe) private static let ofThreads = ThreadSpecificVariable<LoopShare>()

    static func ofThisThread() -> LoopShare {
        if let share = ofThreads.currentValue { return share }
        let share = LoopShare()
        ofThreads.currentValue = share
        return share
    }

    /// Runs `body` after a pause. Pauses that end at about the same time have one timer.
    /// - Parameter loop: The current thread's event loop.
    func run(after pause: TimeAmount, on loop: any EventLoop, _ body: @escaping () -> Void) {
        // A power of two, so that pauses of similar lengths share their steps.
        let step = UInt64(1) << (63 - max(1, pause.nanoseconds / Self.pauseParts).leadingZeroBitCount)
        let time = NIODeadline.uptimeNanoseconds(((loop.now + pause).uptimeNanoseconds + step - 1) / step * step)
        let beat = Beat(loop: ObjectIdentifier(loop), time: time)
        if paused[beat] == nil {
            // A loop that stops fails its timers, and the pauses must not outlast it.
            loop.assumeIsolated().scheduleTask(deadline: time) {}.futureResult.assumeIsolated().whenComplete { result in
                let bodies = self.paused.removeValue(forKey: beat) ?? []
                if case .success = result { for body in bodies { body() } }
            }
        }
        paused[beat, default: []].append(body)
    }
}
