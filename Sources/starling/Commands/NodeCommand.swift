import ArgumentParser
import Foundation
import Logging

/// `starling node`.
struct NodeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "node",
        abstract: "Runs one node until SIGTERM or SIGINT.",
        discussion: """
            Flags take precedence over environment variables, and those over the --config file. A variable ending in \
            _FILE names a file that holds the secret. Lists are comma-separated.

            Examples:
              starling node
              starling node --http 127.0.0.1:9000 --data-dir /var/lib/starling
              starling node --config node.json --log-format json
              starling node --config node.json --check       validate only
            """)

    @Option(
        help: .init(
            "File with settings: JSON keyed by flag name, or NAME=value lines if it ends in .env.", valueName: "file"))
    var config: String?

    @OptionGroup var flags: NodeFlags

    @Flag(
        help: "Validate and print the settings, then exit. Opens no store and no network connection.")
    var check = false

    func run() async throws {
        let loaded: SettingsLoader
        do {
            loaded = try SettingsLoader(flags: flags.given, config: config)
        } catch let error as SettingsError {
            throw UsageError.told(error.message, command: "node")
        }
        let settings = loaded.settings
        StandardError.bootstrapLogging(level: settings.logLevel, isJSON: settings.logFormat == .json)
        let logger = Logger(label: "starling.node")
        for warning in loaded.warnings { logger.warning("\(warning)") }
        for note in loaded.notes { logger.notice("\(note)") }
        if check {
            try NodeCheck.run(settings, logger: logger)
            return StandardOutput.put(NodeCheck.text(settings))
        }
        EarlyStop.arm()
        logger.info(
            "starting",
            metadata: [
                "node": "\(settings.name)", "version": "\(Starling.version)", "http": "\(settings.http)",
                "store": "\(settings.store)", "data_dir": "\(settings.dataDirectory)",
                "pid": "\(ProcessInfo.processInfo.processIdentifier)",
            ])
        logger.debug(
            "settings", metadata: .init(uniqueKeysWithValues: settings.printed.map { ($0.flag, "\($0.value)") }))
        do {
            try await NodeAssembly.run(settings, version: Starling.version, logger: logger)
        } catch {
            logger.critical("the node failed", metadata: ["error": "\(error)"])
            throw ExitCode.failure
        }
        logger.info("stopped", metadata: ["node": "\(settings.name)"])
    }
}
