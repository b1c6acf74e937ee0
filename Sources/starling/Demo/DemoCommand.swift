import ArgumentParser
import Foundation
import Telemetry
import UnixSignals

/// `starling demo`.
struct DemoCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "demo",
        abstract: "Plays a small dairy with three weeks of history, in which a milk tank soon gets warm.",
        discussion: """
            The page switches further faults on. No receiver hears of the demo. Ctrl-C, or a button on the page, removes \
            all of its devices and limits. Without --url, it uses the node of this machine, or else starts one that \
            keeps nothing.

            \(ClientAccess.help) The demo needs the scope admin.

            Examples:
              starling demo
              starling demo --url http://127.0.0.1:8081
            """)

    @Option(help: NodeClient.urlHelp)
    var url: String?

    private static let startPatience = Duration.seconds(30)
    private static let startPause = Duration.milliseconds(200)

    func run() async throws {
        let signals = await UnixSignalsSequence(trapping: .sigint, .sigterm, .sighup)
        let given = url ?? ProcessInfo.processInfo.environment.nonEmpty(NodeClient.urlVariable)
        let url = given ?? NodeClient.defaultURL
        let isAnswering = (try? await NodeClient.probe(url)) != nil
        let own = given == nil && !isAnswering ? try OwnNode() : nil
        defer { own?.stop() }
        let end = ContinuousClock.now + Self.startPatience
        while own?.isRunning == true, ContinuousClock.now < end, (try? await NodeClient.probe(url))?.status != 200 {
            try await Task.sleep(for: Self.startPause)
        }
        try await withThrowingTaskGroup { group in
            group.addTask { for await _ in signals { break } }
            group.addTask {
                var run = DemoRun(url: url)
                StandardError.put("Uploading three weeks of history.")
                try await run.begin()
                StandardOutput.put("The demo runs at \(url)/. Milk tank 3 gets warm in a moment. Ctrl-C ends it.")
                await run.play()
            }
            try await group.next()
            group.cancelAll()
        }
        if own == nil { try await DemoRun(url: url).remove() }
        StandardError.put("The demo is removed.")
    }
}

/// A node in a temporary folder, without any of this shell's settings.
private struct OwnNode {
    private let process = Process()
    private let folder = FileManager.default.temporaryDirectory.appending(path: "starling-demo-\(UUID().uuidString)")

    var isRunning: Bool { process.isRunning }

    init() throws {
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        process.executableURL = URL(filePath: "/proc/self/exe").resolvingSymlinksInPath()
        process.arguments = ["node", "--name", "demo", "--log-level", "error"]
        process.currentDirectoryURL = folder
        process.environment = ProcessInfo.processInfo.environment.filter {
            ["PATH", "TZ", "LD_LIBRARY_PATH"].contains($0.key)
        }
        try process.run()
    }

    /// The node's data is thrown away, so it need not stop in good order.
    func stop() {
        if process.isRunning { kill(process.processIdentifier, SIGKILL) }
        process.waitUntilExit()
        try? FileManager.default.removeItem(at: folder)
    }
}
