import CLibFuzzer
import Foundation

/// An input that a fuzzer starts from, made by the program's own encoders.
package struct Seed {
    /// The seed's file name under `Tests/Fuzz/Corpus`.
    let name: String
    let bytes: [UInt8]

    package init(_ name: String, _ bytes: [UInt8]) {
        self.name = name
        self.bytes = bytes
    }

    package init(_ name: String, _ text: String) {
        self.init(name, Array(text.utf8))
    }
}

/// Runs a check on each input that libFuzzer generates (see docs/develop/fuzzing.md).
package enum Fuzzer {
    /// Seeds must be small, because most mutations of a large one are irrelevant.
    private static let seedBytesMax = 4_096

    /// Stored globally because libFuzzer takes a C function, which cannot capture context.
    nonisolated(unsafe) private static var check: (UnsafeRawBufferPointer) -> Void = { _ in }

    /// Runs libFuzzer with the command-line arguments. With `--seeds FOLDER`, writes the seeds there and exits.
    /// - Parameter check: traps if an input violates an invariant.
    package static func run(
        seeds: () throws -> [Seed], check: @escaping (UnsafeRawBufferPointer) -> Void
    ) throws -> Never {
        let arguments = CommandLine.arguments
        if arguments.count == 3, arguments[1] == "--seeds" {
            let folder = URL(filePath: arguments[2])
            try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
            for seed in try seeds() {
                precondition(seed.bytes.count < seedBytesMax, "\(seed.name) has \(seed.bytes.count) bytes")
                try Data(seed.bytes).write(to: folder.appending(path: seed.name))
            }
            exit(0)
        }
        self.check = check
        var count = CommandLine.argc
        var values: UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>? = CommandLine.unsafeArgv
        let status = LLVMFuzzerRunDriver(&count, &values) { start, count in
            Fuzzer.check(UnsafeRawBufferPointer(start: start, count: count))
            return 0
        }
        exit(status)
    }
}

extension UnsafeRawBufferPointer {
    /// Splits off the first byte, which selects how to treat the rest. Nil for empty input.
    package func divided() -> (first: UInt8, rest: UnsafeRawBufferPointer)? {
        guard let first else { return nil }
        return (first, UnsafeRawBufferPointer(rebasing: self[1...]))
    }
}
