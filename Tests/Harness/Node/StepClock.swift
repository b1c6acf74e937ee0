import Foundation

/// Controls one node's wall-clock offset through an eight-byte file (see `CClockStep`).
package final class StepClock {
    private let place: UnsafeMutableRawPointer
    private static let bytes = MemoryLayout<Int64>.size

    /// The environment variables that make a node use this clock.
    package let environment: [String: String]

    package init(at path: String, library: String) throws {
        try Data(count: Self.bytes).write(to: URL(filePath: path))
        let file = open(path, O_RDWR | O_CLOEXEC)
        guard file >= 0 else { throw HarnessError(call: "open \(path)") }
        defer { close(file) }
        // Write through a mapping, so that the node never reads a torn value.
        guard let place = mmap(nil, Self.bytes, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0), place != MAP_FAILED else {
            throw HarnessError(call: "mmap \(path)")
        }
        self.place = place
        environment = ["LD_PRELOAD": library, "CLOCK_STEP_FILE": path]
    }

    /// The library that was built beside this program, or beside the `starling` under test.
    package static func library(beside binary: String) throws -> String {
        let own = try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")
        let places = [own, binary].map { URL(filePath: $0).deletingLastPathComponent().path + "/libClockStep.so" }
        guard let found = places.first(where: { FileManager.default.fileExists(atPath: $0) }) else {
            throw HarnessError("no \(places[0]): build it with 'swift build --product ClockStep'")
        }
        return found
    }

    deinit { munmap(place, Self.bytes) }

    package func set(secondsAhead seconds: Int) {
        place.storeBytes(of: Int64(seconds) * 1_000_000, as: Int64.self)
    }
}
