import ArgumentParser
import Logging
import Ports
import Telemetry

/// `starling flock`.
struct FlockCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "flock",
        abstract: "Shows or replaces the flock id of a store.",
        discussion: """
            Nodes whose stores have the same flock id form one flock: they join each other and elect one leader. A \
            restored or copied database keeps the id of the original.

            Examples:
              starling flock show --store sqlite:./data/starling.db
              starling flock new-id --store postgres://starling@staging.example/starling
            """,
        subcommands: [Show.self, NewID.self])

    /// Gives access to the store's flock ID without migrating or changing the store.
    private static func keeper(
        _ option: StoreOption, command: String
    ) throws -> (keeper: any FlockKeeper, origin: String) {
        StandardError.bootstrapLogging(level: .error, isJSON: false)
        let found = try option.found(command: "flock " + command)
        return (try StoreAssembly.keeper(found.address, origin: found.origin), found.origin)
    }

    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show",
            abstract: "Prints the flock id of a store.",
            discussion: """
                Examples:
                  starling flock show --store sqlite:./data/starling.db
                  STARLING_STORE_FILE=/run/secrets/store-url starling flock show
                """)

        @OptionGroup var option: StoreOption

        func run() async throws {
            let (keeper, origin) = try FlockCommand.keeper(option, command: "show")
            do { StandardOutput.put("\(try await keeper.record().flock)") } catch {
                throw Failure("\(origin): \(error)")
            }
        }
    }

    struct NewID: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "new-id",
            abstract: "Gives a copied store a flock id of its own.",
            discussion: """
                Use this on a copy that will run alongside the original, such as for staging, before its first node \
                starts. The copy's nodes then cannot join or lead the original flock. They need empty data folders and \
                their own cluster key. Do not use it on a backup that replaces the original.

                The command fails if the store seems to be in use: another process has it open, or a node wrote to it \
                in the last two minutes. A fresh copy contains the original's recent writes, so it needs --force.

                Examples:
                  starling flock new-id --store sqlite:/srv/staging/starling.db
                  DATABASE_URL_FILE=/run/secrets/staging starling flock new-id --force
                """)

        @OptionGroup var option: StoreOption

        @Flag(
            help: .init(
                "Proceed even if the store seems to be in use. Running nodes stay in the old flock until "
                    + "restarted."))
        var force = false

        func run() async throws {
            let (keeper, origin) = try FlockCommand.keeper(option, command: "new-id")
            var random = SystemRandomNumberGenerator()
            let new = FlockID(using: &random)
            let record: FlockRecord
            do {
                record = try await keeper.record()
                if !force, let life = record.life { throw Self.refusal(origin, record.flock, life) }
                try await keeper.rename(record.flock, to: new)
            } catch let error as StoreError {
                throw Failure("\(origin): \(error)")
            }
            StandardOutput.put("old \(record.flock)\nnew \(new)")
        }

        private static func refusal(_ origin: String, _ flock: FlockID, _ life: String) -> Failure {
            Failure(
                "\(origin): nodes of flock \(flock) seem to be alive on this store: \(life). Check that it is "
                    + "the copy and not the original. Stop the nodes that use it, wait two minutes and try again, or "
                    + "pass --force if the copy is fresh")
        }
    }
}
