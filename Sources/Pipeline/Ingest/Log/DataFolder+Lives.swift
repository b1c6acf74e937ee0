import Core
import Glibc
import Telemetry

extension DataFolder {
    private static let livesName = "/lives"

    /// The earlier process runs that wrote this log; empty if unknown.
    func lives(of log: LogID, in folder: String) -> [WriterRun] {
        var number: Int32 = 0
        guard let file = OpenFile(path: folder + Self.livesName, flags: O_RDONLY, number: &number) else { return [] }
        var bytes = [UInt8](repeating: 0, count: WriterRun.bytesCount)
        let read = bytes.withUnsafeMutableBytes { calls.read(file.descriptor, $0, 0) }
        guard read == bytes.count else { return [] }
        return bytes.withUnsafeBytes { WriterRun.decode($0, of: log) }
    }

    /// Durably writes the list of process runs. Call it before the newest run writes to the log.
    func write(_ lives: [WriterRun], of log: LogID, in folder: String) throws(LogError) {
        let path = folder + Self.livesName
        let file = try open(path, flags: O_RDWR | O_CREAT)
        let isNew = file.bytesCount == 0
        let number = WriterRun.encode(lives, of: log).withUnsafeBytes { calls.writeAll($0, to: file, at: 0) }
        guard number == 0 else { throw failure("cannot write \(path)", number) }
        let synced = calls.uninterrupted { calls.syncAll(file.descriptor) }
        guard synced == 0 else { throw failure("cannot sync \(path)", synced) }
        if isNew { try syncFolder(folder) }
    }
}
