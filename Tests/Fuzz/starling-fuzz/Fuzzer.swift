import CLibFuzzer
import Foundation

/// Runs a check on each input that libFuzzer generates, or writes its seeds (see docs/develop/fuzzing.md).
enum Fuzzer {
    /// libFuzzer ignores an option with two dashes, and passes it on to the processes that it starts.
    private static let option = "--check="

    /// Stored globally because libFuzzer takes a C function, which cannot capture context.
    private static let check = FuzzChecks.byName.first { CommandLine.arguments.contains(option + $0.key) }?.value

    static func main() throws {
        guard let check else {
            refuse(
                """
                Usage: starling-fuzz \(option)NAME [--seeds FOLDER | LIBFUZZER-ARGUMENT…]
                Names: \(FuzzChecks.byName.keys.sorted().joined(separator: " "))
                """)
        }
        let arguments = CommandLine.arguments
        if arguments.count == 4, arguments[2] == "--seeds" {
            guard let seeded = check as? any Seeded.Type else { refuse("\(check) does not conform to Seeded") }
            return try write(seeded.seeds(), to: URL(filePath: arguments[3]))
        }
        exit(fuzz())
    }

    private static func fuzz() -> Int32 {
        var count = CommandLine.argc
        var values: UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>? = CommandLine.unsafeArgv
        return LLVMFuzzerRunDriver(&count, &values) { start, count in
            Fuzzer.check?.run(UnsafeRawBufferPointer(start: start, count: count))
            return 0
        }
    }

    private static func write(_ seeds: [Seed], to folder: URL) throws {
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        for seed in seeds {
            precondition(seed.bytes.count < Seed.bytesMax, "\(seed.name) has \(seed.bytes.count) bytes")
            try Data(seed.bytes).write(to: folder.appending(path: seed.name))
        }
    }

    private static func refuse(_ text: String) -> Never {
        FileHandle.standardError.write(Data((text + "\n").utf8))
        exit(EX_USAGE)
    }
}
