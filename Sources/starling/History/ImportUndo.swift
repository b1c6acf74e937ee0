import Formats
import HTTPClient
import Telemetry

/// Deletes the readings of imported files from a node. A reading with another time or value stays.
struct ImportUndo {
    private struct Answer: Decodable {
        let deleted: Int
    }

    /// A request is sent once its list has this size, which stays below the node's limit.
    private static let bodyBytes = 512 << 10
    /// All lists are sent once they have this size together.
    private static let heldBytesMax = 64 << 20
    private static let requestSeconds: Int64 = 300

    private let url: String
    private var lists: [Series: String] = [:]
    private var heldBytes = 0
    private(set) var listedCount = 0
    private(set) var deletedCount = 0

    init(_ readings: SortedReadings, of files: HistoryFiles, at url: String) async throws {
        self.url = url
        var readings = readings
        let bar = StepBar(steps: 1)
        defer { bar.end() }
        let total = files.extent.count
        while let reading = readings.first {
            try readings.removeFirst()
            guard let series = files.entries[reading.series]?.series else { continue }
            let line = "\(reading.time),\(reading.value)\n"
            lists[series, default: ""] += line
            (heldBytes, listedCount) = (heldBytes + line.utf8.count, listedCount + 1)
            guard heldBytes >= Self.heldBytesMax || lists[series]?.utf8.count ?? 0 >= Self.bodyBytes else { continue }
            for one in heldBytes >= Self.heldBytesMax ? Array(lists.keys) : [series] { try await send(one) }
            bar.show(listedCount, of: total, "\(deletedCount) readings deleted")
        }
        for series in lists.keys.sorted() { try await send(series) }
    }

    private mutating func send(_ series: Series) async throws {
        let list = Array((lists.removeValue(forKey: series) ?? "").utf8)
        heldBytes -= list.count
        let names = [series.device.text, series.metric.text].map(ModelsRequest.encoded)
        let (status, body) = try await NodeClient.ask(
            .post, "/history/remove?device_id=\(names[0])&type=\(names[1])", of: url, body: ("text/csv", list),
            seconds: Self.requestSeconds)
        guard status == 200 else {
            let reason =
                switch status {
                case 403: "that needs a key with the scope admin"
                case 404, 405: "that needs a node of Starling 0.3 or later"
                default: NodeClient.failure(status, body, from: url).description
                }
            throw Failure("stopped after deleting \(deletedCount) readings: \(reason). Then run the command again")
        }
        deletedCount += try NodeClient.decode(Answer.self, body, from: url).deleted
    }
}
