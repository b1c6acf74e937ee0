import Core
import Dispatch
import Glibc
import Node
import Pipeline
import Platform
import Telemetry
import Testing

/// Real file systems of a few MiB, where the system allows mounting one (as root).
@Suite(.enabled(if: Mount.isPermitted, "mounting needs root: a real full disk and a read-only one are not tested"))
struct RealDiskTests {
    var generator = SeededGenerator(seed: 8)

    @Test mutating func aRealFullDisk() async throws {
        let folder = try TemporaryFolder()
        let mount = try #require(Mount(at: folder.path, options: "size=1m"))
        defer { mount.unmount() }
        let settings = IngestLog.Settings(limitBytes: 64 << 20)
        let (log, _) = try open(folder.sub(), settings)
        var written: [LogRecord] = []
        var refusals = 0
        while refusals < 3 {
            let record = LogRecord.readings(log.end, batch(400, &generator))
            do throws(LogError) {
                try await log.append([record], sync: true)
                written.append(record)
            } catch {
                #expect(error.code == .diskFull)
                refusals += 1
            }
            try #require(written.count < 1000)
        }
        #expect(try await contents(of: log).records == written)
        await log.close()
        #expect(mount.grow(to: "size=8m"))
        let (again, recovery) = try open(folder.sub(), settings)
        #expect(recovery.isClean)
        let more = try await fill(again, [400, 400], &generator, sync: true)
        #expect(try await contents(of: again).records == written + more)
        await again.close()
    }

    /// The log goes on filling the room that it has set aside. A reserve on another disk does not concern it.
    @Test(arguments: [true, false]) mutating func theLogDoesNotGrowIntoALentReserve(isOnItsDisk: Bool) async throws {
        let (folder, other) = (try TemporaryFolder(), try TemporaryFolder())
        let mount = try #require(Mount(at: folder.path, options: "size=8m"))
        defer { mount.unmount() }
        let reserve = (isOnItsDisk ? folder : other).path + "/starling.reserve"
        close(creat(reserve, 0o600))
        let (log, _) = try open(folder.sub(), IngestLog.Settings(segmentBytes: 16 << 10, reserveFile: reserve))
        var written = try await fill(log, [1], &generator)
        let (lent, entered) = AsyncStream.makeStream(of: Void.self)
        let done = DispatchSemaphore(value: 0)
        DispatchQueue.global().async {
            ReserveLock.lending(reserve) {
                entered.yield()
                done.wait()
            }
            entered.finish()
        }
        var steps = lent.makeAsyncIterator()
        await steps.next()
        written += try await fill(log, [100], &generator)
        let large = LogRecord.readings(log.end, batch(4_096, &generator))
        var refusal: LogError.Code?
        do throws(LogError) { try await log.append([large], sync: true) } catch { refusal = error.code }
        done.signal()
        await steps.next()
        #expect(refusal == (isOnItsDisk ? .diskFull : nil))
        if refusal != nil { try await log.append([large], sync: true) }
        #expect(try await contents(of: log).records == written + [large])
        await log.close()
    }

    @Test mutating func keptSegmentsLeaveADiskThatRunsShort() async throws {
        let folder = try TemporaryFolder()
        let mount = try #require(Mount(at: folder.path, options: "size=128m"))
        defer { mount.unmount() }
        let (log, _) = try open(folder.sub())
        try await fill(log, Array(repeating: 100, count: 20), &generator)
        let stored = LogPosition(1_500)
        await log.trim(before: stored, of: log.id, after: .max)
        #expect(log.base == .start && log.keptBytes > 0)
        #expect(mount.grow(to: "size=32m"))
        await log.trim(before: stored, of: log.id, after: .max)
        #expect(log.base > .start && log.base <= stored && log.keptBytes == 0)
        await log.close()
    }

    @Test mutating func aReadOnlyDisk() async throws {
        let folder = try TemporaryFolder()
        let mount = try #require(Mount(at: folder.path, options: "size=1m"))
        defer { mount.unmount() }
        let settings = IngestLog.Settings(limitBytes: 64 << 10)
        let (log, _) = try open(folder.sub(), settings)
        try await fill(log, [3], &generator)
        await log.close()
        #expect(mount.grow(to: "ro"))
        for path in [folder.sub(), folder.sub("other")] {
            let error = #expect(throws: LogError.self) { _ = try open(path, settings) }
            #expect(error?.code == .folder)
            #expect(error?.message.contains("--data-dir") == true)
        }
    }
}

/// A tmpfs of one test.
struct Mount {
    let path: String

    init?(at path: String, options: String) {
        guard Glibc.mount("tmpfs", path, "tmpfs", 0, options) == 0 else { return nil }
        self.path = path
    }

    /// Mounts again with other options: larger, or read-only.
    func grow(to options: String) -> Bool {
        let flags = options == "ro" ? UInt(MS_REMOUNT | MS_RDONLY) : UInt(MS_REMOUNT)
        return Glibc.mount("tmpfs", path, "tmpfs", flags, options == "ro" ? nil : options) == 0
    }

    func unmount() {
        // Unmount lazily, so a log left open by a failed test cannot keep the mount.
        umount2(path, Int32(MNT_DETACH))
    }

    static let isPermitted: Bool = {
        guard geteuid() == 0, let folder = try? TemporaryFolder() else { return false }
        guard let mount = Mount(at: folder.path, options: "size=64k") else { return false }
        mount.unmount()
        return true
    }()
}
