import Core
import Logging
import Platform
import Ports
import Synchronization
import Telemetry
import Testing

@testable import Node

@Suite(.timeLimit(.minutes(5))) final class LateBookTests: Sendable {
    private let store = MemoryStore()
    private let warned = Mutex<Set<Series>>([])
    private let refusing = LateBook.File(read: { LateRows() }, keep: { _ in false })
    private let late = DeriverTests.late

    func start(in folder: String) async -> LateBook {
        await start(LateBook.File(in: LocalCopy(folder: folder, logger: Logger(label: "test"))))
    }

    private func start(_ file: LateBook.File, node: String = "n0", patience: Duration = .seconds(600)) async -> LateBook
    {
        let book = await LateBook(file, store, node: node, patience: .init(disk: patience, store: .seconds(600))) {
            series in
            self.warned.withLock { $0.formUnion(series) }
        }
        await book.readStore()
        return book
    }

    private var recordsCount: Int { store.content.withLock { $0.sourceRecords.count } }
    private var warnings: Set<Series> { warned.withLock { $0 } }

    @Test func rowsThatTheDiskRefusesOutlastACrash() async throws {
        let folder = try TemporaryFolder()
        await start(in: folder.path + "/missing").add(late)
        #expect(await start(refusing, node: "n1").take() == LateRows())

        let book = await start(in: folder.path)
        await book.finish(leaving: book.take())
        #expect(recordsCount == 0 && warnings == [], "the disk has them now")
        let bench = DeriverTests.Bench { _ in }
        await bench.join.derive(start(in: folder.path).take(), [:])
        #expect(bench.logged == DeriverTests.readings("sum", 1...9))
    }

    @Test(arguments: [false, true]) func aHungDiskHoldsUpNoRows(hangsInRead: Bool) async {
        let (hang, release) = AsyncStream.makeStream(of: Void.self)
        defer { release.finish() }
        let file = LateBook.File(
            read: {
                if hangsInRead { for await _ in hang {} }
                return LateRows()
            },
            keep: { _ in
                for await _ in hang {}
                return true
            })
        let book = await start(file, patience: .milliseconds(10))
        await book.add(late)
        #expect(await start(refusing).take().series == late.series)
        #expect(await book.take() == late)
        await book.finish(leaving: LateRows())
        #expect(recordsCount == 0 && warnings == [])
    }

    @Test func rowsAreNotKeptIfDiskAndStoreOnlyTimeOut() async {
        struct Hanging: RecordStore {
            let hang = AsyncStream.makeStream(of: Void.self)
            func sourceRecords() -> [SourceRecord.Key: String] { [:] }
            func put(sourceRecords: [SourceRecord.Key: String]) async { for await _ in hang.stream {} }
        }
        let (disk, store) = (Hanging(), Hanging())
        defer { for one in [disk, store] { one.hang.continuation.finish() } }
        let file = LateBook.File(read: refusing.read) { _ in
            await disk.put(sourceRecords: [:])
            return true
        }
        let patience = LateBook.Patience(disk: .milliseconds(10), store: .milliseconds(10))
        let book = await LateBook(file, store, node: "n0", patience: patience) { _ in }
        #expect(await !book.add(late))
    }

    @Test func rowsWithoutAPlaceAreAnAlarmUntilTheBookFindsOne() async throws {
        store.content.withLock { $0.isAway = true }
        let book = await start(refusing)
        #expect(await !book.add(late))
        let unkept = await book.unkept
        let trouble = try #require(unkept.troubles(at: .epoch).first)
        #expect(trouble.key.text == "disk[loss derived n0]" && trouble.patience == 0)
        #expect(trouble.words.contains("since \(DeriverTests.time(1))") && trouble.words.hasSuffix(" sum"))

        // The join has taken the rows, and waits for the store's backlog.
        _ = await book.take()
        store.content.withLock { $0.isAway = false }
        let trying = Task { await book.keepTrying() }
        defer { trying.cancel() }
        try await until { unkept.isEmpty }
        #expect(await book.add(LateRows()))
        #expect(await start(refusing).take().series == late.series)
    }

    @Test func rowsWithoutAPlaceAreReportedAndSavedLater() async {
        await start(refusing).add(late)
        store.content.withLock { $0.isAway = true }
        let (book, other) = (await start(refusing), DeriverTests.series("other"))
        await book.add(LateRows(outdated: [other: DeriverTests.time(1)...DeriverTests.time(2)]))
        #expect(warnings == [other])

        store.content.withLock { $0.isAway = false }
        await book.finish(leaving: book.take())
        #expect(await start(refusing).take().series == [DeriverTests.sum, other], "the unread record stays")
    }
}
