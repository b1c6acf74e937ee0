import Core
import Foundation
import Node
import Pipeline
import Telemetry
import Testing

/// Folders that cannot be used, and what the messages tell the reader to do.
@Suite struct FolderTests {
    private static let flockPath = "/usr/bin/flock"

    let folder: TemporaryFolder
    var generator = SeededGenerator(seed: 7)

    init() throws {
        folder = try TemporaryFolder()
    }

    private func refusal(_ directory: String) -> LogError? {
        #expect(throws: LogError.self) { _ = try open(directory) }
    }

    @Test func oneLogAFolder() async throws {
        let (log, _) = try open(folder.sub())
        let error = refusal(folder.sub())
        #expect(error?.code == .locked)
        #expect(error?.message.contains("process \(ProcessInfo.processInfo.processIdentifier)") == true)
        #expect(error?.message.contains("--data-dir") == true)
        let (other, _) = try open(folder.sub("other"))
        await other.close()
        await log.close()
        let (again, recovery) = try open(folder.sub())
        #expect(!recovery.isNew)
        await again.close()
    }

    /// If a script or user removes the folder, further writes would be lost or missed by the next start.
    @Test(arguments: ["", "/log"], [true, false])
    mutating func aFolderThatIsGoneTakesNothingMore(_ part: String, isMoved: Bool) async throws {
        let (log, _) = try open(folder.sub())
        try await fill(log, [3], &generator, sync: true)
        if isMoved {
            try FileManager.default.moveItem(atPath: folder.sub() + part, toPath: folder.sub("elsewhere"))
        } else {
            try FileManager.default.removeItem(atPath: folder.sub() + part)
        }
        for _ in 0..<2 {
            let record = LogRecord.readings(log.end, batch(3, &generator))
            let error = await #expect(throws: LogError.self) { try await log.append([record], sync: true) }
            #expect(error?.code == .failed)
            #expect(error?.message.contains("deleted or moved") == true)
        }
        await log.close()
    }

    @Test func aLogThatIsDroppedLetsGo() throws {
        do { _ = try open(folder.sub()) }
        let (_, recovery) = try open(folder.sub())
        #expect(!recovery.isNew)
    }

    /// flock(1) runs as a separate process and stands in for a second node.
    @Test(.enabled(if: FileManager.default.isExecutableFile(atPath: flockPath), "NO flock HERE: install util-linux"))
    func anotherProcessIsKeptOut() async throws {
        let (log, _) = try open(folder.sub())
        #expect(try flock(folder.sub() + "/lock") == 1)
        await log.close()
        #expect(try flock(folder.sub() + "/lock") == 0)
    }

    private func flock(_ path: String) throws -> Int32 {
        let process = Process()
        process.executableURL = URL(fileURLWithPath: Self.flockPath)
        process.arguments = ["--nonblock", path, "true"]
        try process.run()
        process.waitUntilExit()
        return process.terminationStatus
    }

    @Test func placesThatAreNoFolder() throws {
        try Files.write([1], to: folder.sub("file"))
        for path in [folder.sub("file"), folder.sub("file/below"), "/proc/starling-cannot-be-here"] {
            let error = refusal(path)
            #expect(error?.code == .folder)
            #expect(error?.message.contains("--data-dir") == true)
        }
    }

    @Test mutating func anotherVersionIsLeftAlone() async throws {
        let (log, _) = try open(folder.sub())
        try await fill(log, [3], &generator)
        await log.close()
        let path = Files.segments(of: folder.sub())[0]
        try Files.change(path) { bytes in
            bytes[8] = 9
            let checksum = CRC32C.checksum(of: Array(bytes[..<60]))
            for index in 0..<4 { bytes[60 + index] = UInt8(truncatingIfNeeded: checksum >> (8 * UInt32(index))) }
        }
        let before = try Files.bytes(of: path)
        let error = refusal(folder.sub())
        #expect(error?.code == .unusable && error?.message.contains("format 9") == true)
        #expect(try Files.bytes(of: path) == before)
    }

    @Test mutating func segmentsOfTwoLogs() async throws {
        for (name, id) in [("one", firstLog), ("two", secondLog)] {
            let (log, _) = try open(folder.sub(name), id: id)
            try await fill(log, .init(repeating: 90, count: 9), &generator)
            await log.close()
        }
        let stray = Files.segments(of: folder.sub("two"))[1]
        Files.copy(stray, to: folder.sub("one") + "/log/00000000000000009999.segment")
        let renamed = refusal(folder.sub("one"))
        #expect(renamed?.code == .unusable && renamed?.message.contains("renamed") == true)
        try FileManager.default.removeItem(atPath: folder.sub("one") + "/log/00000000000000009999.segment")

        let name = URL(fileURLWithPath: stray).lastPathComponent
        try? FileManager.default.removeItem(atPath: folder.sub("one") + "/log/" + name)
        Files.copy(stray, to: folder.sub("one") + "/log/" + name)
        let mixed = refusal(folder.sub("one"))
        #expect(mixed?.code == .unusable && mixed?.message.contains("another log") == true)
    }

    @Test mutating func noReadableHeader() async throws {
        let (log, _) = try open(folder.sub())
        try await fill(log, [3], &generator)
        await log.close()
        try Files.change(Files.segments(of: folder.sub())[0]) { $0[0] ^= 1 }
        let error = refusal(folder.sub())
        #expect(error?.code == .unusable && error?.message.contains("move it away") == true)
    }

    @Test mutating func filesOfOthersAreLeftAlone() async throws {
        let (log, _) = try open(folder.sub())
        let records = try await fill(log, [3], &generator)
        await log.close()
        for name in ["notes.txt", "1.segment", "0000000000000000000x.segment", "99999999999999999999.segment"] {
            try Files.write([1, 2, 3], to: folder.sub() + "/log/" + name)
        }
        try Files.write([1, 2, 3], to: folder.sub() + "/log/new.tmp")
        let (again, recovery) = try open(folder.sub())
        #expect(recovery.isClean && recovery.segments == 1)
        #expect(try await contents(of: again).records == records)
        #expect(Files.names(in: folder.sub() + "/log").count == 6, "only what was never finished is removed")
        await again.close()
    }
}
