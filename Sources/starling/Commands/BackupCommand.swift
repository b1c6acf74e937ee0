import ArgumentParser
import Core
import Foundation
import Logging
import Store
import Telemetry

/// `starling backup`.
struct BackupCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backup",
        abstract: "Copies the store into one file while the flock runs.",
        discussion: """
            The file holds readings, alarms, names, limits and models as of one moment. It holds no settings, and no \
            readings that still wait in a node's log. PostgreSQL needs pg_dump.

            Examples:
              sudo starling backup /var/backups/starling.backup
              starling backup monday.backup --store sqlite:./data/starling.db
              STARLING_STORE_FILE=/run/secrets/store-url starling backup monday.backup
            """)

    @Argument(help: "The file to write. It must not exist yet.")
    var file: String

    @OptionGroup var option: BackedUpStore

    func run() async throws {
        let found = try option.found(command: "backup")
        guard !FileManager.default.fileExists(atPath: file) else {
            throw Failure("\(file) exists; choose another name, or remove it first")
        }
        do {
            let flock = try await StoreAssembly.keeper(found.address, origin: found.origin).record().flock
            let staged = try StagedFile(for: file)
            switch found.address {
            case .sqlite(let path): _ = try SQLiteBackup.copy(path, to: staged.path)
            case .postgres(let url):
                try PostgresTools(url: try StoreAssembly.parsed(url, found.origin)).dump(to: staged.path)
            }
            try staged.publish()
            StandardOutput.put("Flock \(flock) is backed up in \(file).")
        } catch let error as StoreError {
            throw Failure("\(found.origin): \(error)")
        }
    }
}

/// `starling restore`.
struct RestoreCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore",
        abstract: "Puts a backup into a store of the same kind.",
        discussion: """
            No node may use the store meanwhile. A PostgreSQL database must be empty, and needs pg_restore and psql. \
            The command never deletes data.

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
            do { try await restoreFile(at: path) } catch let error as StoreError { throw Failure("\(error)") }
        case .postgres(let url) where start.starts(with: Self.postgresMark):
            try PostgresTools(url: try StoreAssembly.parsed(url, found.origin)).restore(from: file)
        case .sqlite where start.starts(with: Self.postgresMark):
            throw Failure("\(file) is a backup of PostgreSQL; restore it with --store postgres://…")
        case .postgres where start == Self.sqliteMark:
            throw Failure("\(file) is a backup of the embedded store; restore it with --store sqlite:PATH")
        default: throw Failure("\(file) is not a backup; name a file that 'starling backup' wrote")
        }
        StandardOutput.put("\(file) is restored. Start the nodes.")
    }

    private func restoreFile(at path: String) async throws {
        let files = FileManager.default
        let old = ["", "-wal", "-shm"].filter { files.fileExists(atPath: path + $0) }
        guard old.isEmpty || replace else {
            throw Failure("\(path) exists. Stop its nodes and pass --replace, which keeps it under another name")
        }
        try files.createDirectory(
            at: URL(filePath: path).deletingLastPathComponent(), withIntermediateDirectories: true)
        let staged = try StagedFile(for: path)
        _ = try SQLiteBackup.copy(file, to: staged.path)
        try staged.giveToOwnerOfFolder()
        // A damaged store has no record, and is the usual reason to restore.
        guard (try? await SQLiteFlockKeeper(path: path).record())?.isOpenElsewhere != true else {
            throw Failure("a node has \(path) open; stop it first, as with 'systemctl stop starling'")
        }
        let kept = "\(path).replaced-\(Int(Date().timeIntervalSince1970))"
        for ending in old where files.fileExists(atPath: path + ending) {
            try files.moveItem(atPath: path + ending, toPath: kept + ending)
        }
        try staged.publish()
        if !old.isEmpty { StandardOutput.put("The former store is kept as \(kept).") }
    }
}

/// The store of `backup` and `restore`: the one named, or else that of a node's settings file.
struct BackedUpStore: ParsableArguments {
    @OptionGroup var store: StoreOption

    @Option(
        help: .init(
            "A node's settings file, if no store is named. (default: \(EnvironmentFile.installed))", valueName: "file"))
    var config: String?

    func found(command: String) throws -> StoreOption.Found {
        StandardError.bootstrapLogging(level: .error, isJSON: false)
        let isNamed =
            store.store != nil
            || Setting.table.store.allVariables.contains { ProcessInfo.processInfo.environment[$0]?.isEmpty == false }
        guard !isNamed, let path = config ?? SettingsLoader.installedFile else {
            return try store.found(command: command)
        }
        do {
            return .init(address: try SettingsLoader(flags: [:], config: path).settings.store, origin: path)
        } catch let error as SettingsError {
            throw UsageError.told(error.message, command: command)
        }
    }
}
