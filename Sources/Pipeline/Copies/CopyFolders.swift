import Core
import Foundation
import Telemetry

/// The copies on disk. Each is a data folder with an ordinary ingest log. All calls block.
///
///     copies/NUMBER/log/       the segments
///     copies/NUMBER/source     whose log it is
///     copies/NUMBER/stored     how far that log was stored; not synced
struct CopyFolders: Sendable {
    struct Found: Sendable {
        let log: IngestLog
        let source: LogSource
        let unstored: Range<LogPosition>
        let isWhole: Bool
    }

    /// Trimming frees whole segments, so a copy needs about this much room while the store keeps up.
    private static let segmentBytesMax: UInt64 = 8 << 20
    private static let segmentsPerRoom: UInt64 = 32

    private let path: String
    private let settings: IngestLog.Settings

    /// All copies together get as much room as the node's own log.
    init(beside log: IngestLog) {
        path = log.folder.path + "/copies"
        settings = IngestLog.Settings(
            limitBytes: log.limitBytes, segmentBytes: min(Self.segmentBytesMax, log.limitBytes / Self.segmentsPerRoom),
            reserveFile: log.settings.reserveFile)
    }

    var roomBytes: UInt64 { settings.limitBytes }

    var numbers: [KeeperCore.Number] {
        ((try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []).compactMap { UInt32($0).map(UInt64.init) }
    }

    func folder(_ number: KeeperCore.Number) -> String { "\(path)/\(number)" }

    func make(_ number: KeeperCore.Number, of source: LogSource, base: LogPosition) throws -> IngestLog {
        let log = try IngestLog.open(directory: folder(number), settings: settings, newID: source.log, base: base).0
        try label(number, source)
        return log
    }

    func label(_ number: KeeperCore.Number, _ source: LogSource) throws {
        try ValueFile(path: folder(number) + "/source").write(source)
    }

    /// Without this note, a copy that has outlived its log's run is stored again in full.
    func note(_ number: KeeperCore.Number, of log: LogID, storedThrough position: LogPosition) {
        let mark = LeaveNotice(log: log, writer: .unclaimed, position: position, end: position)
        try? ValueFile(path: folder(number) + "/stored").write(mark, isSynced: false)
    }

    /// A copy that has lost its source, or has got a new id, passes for a log of `node`.
    func open(_ number: KeeperCore.Number, on node: String) throws(LogError) -> Found {
        var random = SystemRandomNumberGenerator()
        let (log, recovery) = try IngestLog.open(
            directory: folder(number), settings: settings, newID: LogID(using: &random))
        let source = ValueFile<LogSource>(path: folder(number) + "/source").read().flatMap {
            $0.log == log.id ? $0 : nil
        }
        let mark = ValueFile<LeaveNotice>(path: folder(number) + "/stored").read().flatMap {
            $0.log == log.id ? $0 : nil
        }
        return Found(
            log: log, source: source ?? LogSource(log.found, of: node, writer: log.life),
            unstored: min(max(log.base, mark?.position ?? .start), log.end)..<log.end,
            isWhole: recovery.damagedSpans == 0 && recovery.missingReadings == 0)
    }

    /// The log goes first. Without its source, it would be stored again.
    func remove(_ number: KeeperCore.Number) {
        for part in ["/log", ""] { try? FileManager.default.removeItem(atPath: folder(number) + part) }
    }
}

extension IngestLog {
    /// Whether the log's data folder also holds copies of peers' logs. It blocks.
    package var hasCopiesBeside: Bool { !CopyFolders(beside: self).numbers.isEmpty }
}
