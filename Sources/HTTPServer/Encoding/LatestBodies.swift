package import NIOCore
package import Ports
import Synchronization
import Telemetry

/// Writes the body of `GET /latest` for a large fleet by copying the unchanged devices from the previous body.
package final class LatestBodies: Sendable {
    private struct Body {
        var devices: [LatestDevice] = []
        /// Where each device's text ends in `bytes`. Each text begins with the byte that separates it from the last.
        var ends: [Int] = []
        var bytes = ByteBuffer()
        var namesDigest: UInt64 = 0
    }

    private struct State {
        var last: Body?
        /// The bytes of the body before `last`. Writing over them saves faulting in megabytes of fresh pages.
        var spare: ByteBuffer?
        var isUsed = false
        var isWatched = false
    }

    private let state = Mutex(State())

    /// Shorter lists are quick to write, and must not displace a long one.
    package static let devicesMin = 1_000
    /// The previous body is freed after one or two such periods without a request.
    private static let keptFor = Duration.seconds(10)
    private static let bytesPerDevice = 320

    package init() {}

    /// - Parameter devices: Sorted by id.
    package func body(of devices: [LatestDevice], names: NameCatalogue) -> ByteBuffer {
        let isLong = devices.count >= Self.devicesMin
        let last = isLong ? state.withLock { $0.last }.flatMap { $0.namesDigest == names.digest ? $0 : nil } : nil
        var spare = state.withLock { isLong ? $0.spare.take() : nil }
        let body = Self.write(devices, names: names, reusing: last ?? Body(), over: &spare)
        if isLong { keep(body) }
        return body.bytes
    }

    private static func write(
        _ devices: [LatestDevice], names: NameCatalogue, reusing old: Body, over spare: inout ByteBuffer?
    ) -> Body {
        guard !devices.isEmpty else { return Body(bytes: ByteBuffer(staticString: "[]")) }
        var body = Body(devices: devices, bytes: spare.take() ?? ByteBuffer(), namesDigest: names.digest)
        body.bytes.clear()
        body.ends.reserveCapacity(devices.count)
        body.bytes.reserveCapacity(max(old.bytes.writerIndex, devices.count * bytesPerDevice) + bytesPerDevice)
        var json = JSONWriter()
        // The bytes of the old body that are next in the new one, and not copied yet.
        var run = 0..<0
        func copyRun() {
            body.bytes.writeBytes(old.bytes.readableBytesView[run])
            run = 0..<0
        }
        var known = 0
        for index in devices.indices {
            var isSame = known < old.devices.count && old.devices[known].fingerprint == devices[index].fingerprint
            while !isSame, known < old.devices.count, old.devices[known].device < devices[index].device {
                known += 1
                isSame = known < old.devices.count && old.devices[known].fingerprint == devices[index].fingerprint
            }
            // The first text begins with a bracket instead of a comma.
            if isSame, index > 0, known > 0 {
                if run.upperBound != old.ends[known - 1] { copyRun() }
                run = (run.isEmpty ? old.ends[known - 1] : run.lowerBound)..<old.ends[known]
                known += 1
            } else {
                if !run.isEmpty { copyRun() }
                if index == 0 { json.beginArray() }
                json.write(devices[index], names: names[devices[index].device])
                json.move(to: &body.bytes)
            }
            body.ends.append(body.bytes.writerIndex + run.count)
        }
        copyRun()
        body.bytes.writeStaticString("]")
        return body
    }

    private func keep(_ body: Body) {
        let wasWatched = state.withLock { state in
            (state.spare, state.last, state.isUsed) = (state.last?.bytes, body, true)
            return exchange(&state.isWatched, with: true)
        }
        guard !wasWatched else { return }
        Task {
            while (try? await Task.sleep(for: Self.keptFor)) != nil {
                let isKept = state.withLock { state in
                    if !exchange(&state.isUsed, with: false) { state = State() }
                    return state.isWatched
                }
                if !isKept { return }
            }
        }
    }
}
