import Ports
import Store

/// Writes one backup.
enum Backup {
    /// The file appears only when it is complete and has passed its check. This blocks for as long as that takes.
    /// - Parameter origin: Where the address came from, for error messages.
    static func write(_ address: StoreAddress, origin: String, to file: String) throws {
        let staged = try StagedFile(for: file)
        switch address {
        case .sqlite(let path): try SQLiteBackup.copy(path, to: staged.path)
        case .postgres(let url): try PostgresTools(url: try StoreAssembly.parsed(url, origin)).dump(to: staged.path)
        }
        try staged.publish()
    }
}
