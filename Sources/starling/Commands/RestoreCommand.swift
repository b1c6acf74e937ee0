import ArgumentParser
import Foundation
import Store
import Telemetry

/// `starling restore`.
struct RestoreCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore",
        abstract: "Puts a backup into a store of the same kind.",
        discussion: """
            No node may use the store meanwhile. A PostgreSQL database must be empty, and needs pg_restore and psql. \
            The command never deletes data. At their start, nodes repeat the deletions and settings that people made after \
            the backup. To prevent that, first remove the folder 'deeds' and the file 'plant' from every data folder.

            Examples:
              sudo systemctl stop starling && sudo starling restore starling.backup --replace
              starling restore monday.backup --store sqlite:./data/starling.db
              starling restore monday.backup --store postgres://starling@new-server/starling
            """)

    @Argument(help: "A file that 'starling backup' wrote.")
    var file: String

    @OptionGroup var option: BackedUpStore

    @Flag(help: "Take the place of an existing SQLite file, which is kept under another name.")
    var replace = false

    private static let sqliteMark = Data("SQLite format 3\0".utf8)
    private static let postgresMark = Data("PGDMP".utf8)

    func run() async throws {
        let found = try option.found(command: "restore")
        guard let handle = FileHandle(forReadingAtPath: file) else { throw Failure("cannot read \(file)") }
        let start = (try? handle.read(upToCount: Self.sqliteMark.count)) ?? Data()
        try handle.close()
        switch found.address {
        case .sqlite(let path) where start == Self.sqliteMark:
            let kept = try await FileRestoration(backup: file, store: path).run(mayReplace: replace)
            if let kept { StandardOutput.put("The former store is kept as \(kept).") }
        case .postgres(let url) where start.starts(with: Self.postgresMark):
            try PostgresTools(url: try StoreAssembly.parsed(url, found.origin)).restore(from: file)
        case .sqlite where start.starts(with: Self.postgresMark):
            throw Failure("\(file) is a backup of PostgreSQL; restore it with --store postgres://…")
        case .postgres where start == Self.sqliteMark:
            throw Failure("\(file) is a backup of the embedded store; restore it with --store sqlite:PATH")
        default: throw Failure("\(file) is not a backup; name a file that 'starling backup' wrote")
        }
        StandardOutput.put("\(file) is restored. Start the nodes.")
        StandardOutput.put(
            "They repeat later deletions and settings, unless you first remove 'deeds' and 'plant' from their data folders."
        )
    }
}
