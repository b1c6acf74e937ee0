import Alerting
import Core
import Pipeline
import Platform
import Ports
import Synchronization
import Telemetry

/// Carries rows between the nodes' copies of the alarms. A node gives its own changes at once, and asks for those it missed.
final class AlarmCourier: Sendable {
    /// How often a node asks one of its peers for news.
    private static let period = Duration.seconds(1)
    /// How long a message or a person waits for the disk and the peers, and how long a node waits for a page.
    private static let givePatience = Duration.milliseconds(500)
    private static let pagePatience = Duration.seconds(2)
    private static let pageBytes = 256 << 10
    private static let pagesMax = 1_000

    private let home: AlarmHome
    private let peers: Peers?
    private let disk = Impatience()
    /// How far this node has read each peer's copy.
    private let positions = Mutex<[Owner: Int]>([:])
    /// Counts the parcels of peers that had news.
    let arrivals = Atomic(0)

    init(home: AlarmHome, peers: Peers?) { (self.home, self.peers) = (home, peers) }

    /// The names of the members that run release 0.3, which has no copy.
    var olderNodes: [String] {
        (peers?.flock?.view.present ?? []).filter { $0.metadata.version == ReleaseCheck.ambiguousVersion }.map(
            \.id.name)
    }

    private var owners: [Owner] {
        let older = olderNodes
        return (peers?.owners ?? []).filter { !older.contains($0.name) }
    }

    /// Returns when this node's disk and those of its peers have the rows, or have had their time.
    /// - Returns: false if this node's disk has refused them, and no peer says that its disk has them.
    @discardableResult
    func spread(_ ids: Set<AlertID>) async -> Bool {
        async let isSaved = save()
        var isGiven = false
        if let peers, case let owners = owners, !owners.isEmpty, !ids.isEmpty {
            let page = AlarmPage(bytes: home.copy.withLock { $0.parcel(of: ids) })
            let answers = await peers.ask(owners, within: Self.givePatience) {
                try await peers.overview(of: $0).alarms(page)
            }
            isGiven = !answers.given.isEmpty
        }
        return await isSaved || isGiven
    }

    func answer(_ page: AlarmPage) async throws -> AlarmPage {
        guard let start = page.position else {
            try take(page)
            guard await save() else { throw StoreError(.unavailable, "the disk refuses the copy of the alarms") }
            return AlarmPage()
        }
        let news = home.copy.withLock { $0.news(after: start, bytesMax: Self.pageBytes) }
        return AlarmPage(bytes: news.bytes, position: news.position)
    }

    func run() async {
        while await Metronome.doze(for: Self.period, if: owners.isEmpty) {
            let owners = owners
            positions.withLock { $0 = $0.filter { owners.contains($0.key) } }
            await fetch(from: Array(owners.shuffled().prefix(1)))
            await save()
        }
        await save()
    }

    /// - Parameter asked: nil asks all peers.
    func fetch(from asked: [Owner]? = nil) async {
        guard let peers else { return }
        _ = await peers.ask(asked ?? owners, within: Self.pagePatience) { [self] owner in
            for _ in 0..<Self.pagesMax {
                let start = positions.withLock { $0[owner] ?? 0 }
                let page = try await peers.overview(of: owner).alarms(AlarmPage(position: start))
                try take(page)
                positions.withLock { $0[owner] = max($0[owner] ?? 0, page.position ?? 0) }
                if page.bytes.count < Self.pageBytes { break }
            }
        }
    }

    /// Asks the peers unless one has answered before. What a node's disk had at its start may be outdated.
    func fetchOnce() async { if positions.withLock({ $0.isEmpty }) { await fetch() } }

    private func take(_ page: AlarmPage) throws(FormatError) {
        let parcel = try AlarmParcel(page.bytes)
        let isNews = home.copy.withLock { copy in
            let before = copy.position
            copy.merge(parcel)
            return copy.position != before
        }
        if isNews { arrivals.wrappingAdd(1, ordering: .relaxed) }
    }

    /// - Returns: false if the disk refuses. A slow one may yet take the rows.
    @discardableResult
    private func save() async -> Bool {
        (try? await disk.wait(Self.givePatience) { [home] in await home.save() }) ?? true
    }
}
