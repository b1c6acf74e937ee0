import Foundation
import Harness

/// The memory and the processor time of a child process, as `/proc` shows them now.
struct ProcessUse {
    let residentMegabytes: Double
    let peakMegabytes: Double
    let processorSeconds: Double

    init(_ process: ChildProcess) throws {
        let status = try String(contentsOfFile: "/proc/\(process.pid)/status", encoding: .utf8).split(separator: "\n")
        func megabytes(_ key: String) throws -> Double {
            let words = status.first { $0.hasPrefix(key) }?.split(whereSeparator: \.isWhitespace)
            guard let kibibytes = words?.dropFirst().first.flatMap({ Double($0) }) else {
                throw HarnessError("no \(key) of process \(process.pid)")
            }
            return kibibytes * 1_024 / 1e6
        }
        (residentMegabytes, peakMegabytes) = (try megabytes("VmRSS:"), try megabytes("VmHWM:"))
        // User and system time are the twelfth and thirteenth fields after the program's name.
        let stat = try String(contentsOfFile: "/proc/\(process.pid)/stat", encoding: .utf8)
        let ticks = (stat.split(separator: ")").last ?? "").split(separator: " ").dropFirst(11).prefix(2)
        processorSeconds = ticks.compactMap { Double($0) }.reduce(0, +) / Double(sysconf(Int32(_SC_CLK_TCK)))
    }
}
