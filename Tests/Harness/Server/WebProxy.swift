import Foundation

/// A private Tinyproxy on loopback, as a plant's network has one before the internet. It stops with this object.
package final class WebProxy {
    private static let startLimit = Duration.seconds(30)
    private static let startsMax = 20

    package private(set) var port: UInt16 = 0
    private let folder: TemporaryFolder
    private var child: ChildProcess?

    /// - Parameter login: The user and the password that the proxy asks for.
    package init(login: (user: String, password: String)? = nil) throws {
        guard let program = Programs.find("tinyproxy") else {
            throw HarnessError("no tinyproxy: install tinyproxy-bin")
        }
        folder = try TemporaryFolder("starling-proxy")
        for _ in 0..<Self.startsMax where child == nil {
            port = try LoopbackPort.free()
            let lines = ["Port \(port)", "Listen 127.0.0.1", "LogLevel Info", "LogFile \"\(log)\""]
            let asked = login.map { ["BasicAuth \($0.user) \($0.password)"] } ?? []
            let settings = try folder.write((lines + asked).joined(separator: "\n") + "\n", to: "settings")
            let child = try ChildProcess.server([program, "-d", "-c", settings], output: folder.file("output"))
            let deadline = Deadline(in: Self.startLimit)
            while child.isRunning, !deadline.isPast, !logged.contains("Accepting connections") { child.nap(10) }
            if child.isRunning, !deadline.isPast { self.child = child }
        }
        guard child != nil else { throw HarnessError("tinyproxy does not start: \(logged)") }
    }

    package var url: String { "http://127.0.0.1:\(port)" }

    /// The method and the target of each request so far, such as `CONNECT 127.0.0.1:443`.
    package var requests: [String] {
        logged.matches(of: /Request \(file descriptor \d+\): (\S+ \S+)/).map { String($0.output.1) }
    }

    private var log: String { folder.file("log-\(port)") }
    private var logged: String { (try? String(contentsOfFile: log, encoding: .utf8)) ?? "" }
}
