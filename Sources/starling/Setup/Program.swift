import Foundation

/// Runs another program of this machine to its end. Its errors go straight to standard error.
enum Program {
    /// The status with which `env` reports a missing program.
    private static let notFound: Int32 = 127
    private static let outputBytesMax = 64 << 20

    /// - Parameter package: What to install if the program is missing.
    /// - Returns: Its standard output.
    @discardableResult
    static func run(
        _ program: String, _ arguments: [String], of package: String, environment more: [String: String] = [:]
    )
        throws -> String
    {
        let (process, output) = (Process(), Pipe())
        process.executableURL = URL(filePath: "/usr/bin/env")
        process.arguments = [program] + arguments
        process.environment = ProcessInfo.processInfo.environment.merging(more) { _, new in new }
        process.standardInput = FileHandle.nullDevice
        process.standardOutput = output
        try process.run()
        let bytes = try output.fileHandleForReading.read(upToCount: outputBytesMax) ?? Data()
        try output.fileHandleForReading.close()
        process.waitUntilExit()
        switch process.terminationStatus {
        case 0: return String(decoding: bytes, as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines)
        case notFound: throw Failure("\(program) is missing; install \(package)")
        default: throw Failure("\(program) failed; its lines in the output say why")
        }
    }
}
