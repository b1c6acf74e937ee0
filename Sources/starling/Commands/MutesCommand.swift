import ArgumentParser

/// `starling mutes`: the work of `starling mute`, with verbs.
struct MutesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "mutes",
        abstract: "Lists, adds and lifts mutes, which hold back the messages about some devices or types.",
        discussion: """
            Readings of muted devices and types are still scored, stored and shown. \(DeviceLookup.help)

            \(ClientAccess.help)

            Examples:
              starling mutes
              starling mutes add "Milk tank 3" --for 1h30m --reason cleaning
              starling mutes add --all --for 15m
              starling mutes lift "Milk tank 3"
            """,
        subcommands: [List.self, Add.self, Lift.self], defaultSubcommand: List.self)

    struct Selection: ParsableArguments {
        @Argument(help: .init("The device's id or name.", valueName: "device")) var subject: String?
        @Option(help: .init("The same as <device>.", valueName: "device")) var device: String?
        @Option(help: .init("Only this reading type, or this family.", valueName: "type")) var type: String?
        @Flag(help: "All devices and types.") var all = false

        func validate() throws {
            guard subject == nil || device == nil else { throw ValidationError("name only one device") }
            guard all != (subject != nil || device != nil || type != nil) else {
                throw ValidationError("pass a device and/or --type, or --all")
            }
        }
    }

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list", abstract: "Lists the active mutes.", discussion: "Example: starling mutes list")

        @OptionGroup var options: NodeOptions

        func run() async throws { try await MuteRequests(url: options.url, json: options.json).list() }
    }

    struct Add: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "add", abstract: "Mutes a device, a type, or everything.",
            discussion: "Example: starling mutes add \"Milk tank 3\" --for 1h30m --reason cleaning")

        @OptionGroup var scope: Selection

        @Option(
            name: .customLong("for"),
            help: .init("How long to mute, such as 15m, 1h30m or 7d. (default: until lifted)", valueName: "duration"))
        var length: String?

        @Option(help: .init("The reason, shown in the list.", valueName: "text")) var reason: String?
        @OptionGroup var options: NodeOptions

        func validate() throws { try MuteRequests.check(length: length) }

        func run() async throws {
            try await MuteRequests(url: options.url, json: options.json)
                .add(device: scope.subject ?? scope.device, type: scope.type, length: length, reason: reason)
        }
    }

    struct Lift: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "lift", abstract: "Lifts the mute of exactly this device and type.",
            discussion: "Example: starling mutes lift \"Milk tank 3\"")

        @OptionGroup var scope: Selection
        @OptionGroup var options: NodeOptions

        func run() async throws {
            try await MuteRequests(url: options.url, json: options.json)
                .lift(device: scope.subject ?? scope.device, type: scope.type)
        }
    }
}
