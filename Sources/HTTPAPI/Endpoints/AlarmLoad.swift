import HTTPServer
import HTTPTypes
import Ports
import Telemetry

/// Statistics of the workload that alarms cause, and whether one operator can manage it.
struct AlarmLoad: Hashable, Sendable {
    struct Source: Hashable, Sendable {
        let device: DeviceID
        let metric: Metric
        let alarms: Int
        /// The total number of times these alarms were raised.
        let times: Int
    }

    static let days = 7
    static let day: Int64 = 86_400_000_000
    static let burst: Int64 = 600_000_000
    static let noisiestMax = 10
    /// The load that one operator can sustain according to ISA-18.2 and IEC 62682. Beyond it, alarms go unread.
    static let dailyMax = 150.0
    static let burstMax = 10
    static let highShareMax = 0.05
    static let mediumShareMax = 0.15
    /// The minimum number of alarms for priority shares to be meaningful.
    static let sharedMin = 20

    let from: Instant
    let to: Instant
    let alarms: Int
    /// Alarms per day over the period, which counts as at least one day.
    let daily: Double
    let worstBurst: Int
    let byPriority: [AlarmPriority: Int]
    let openForADay: Int
    let noisiest: [Source]

    /// - Parameter all: The alarms that were active at any time since `from`.
    init(_ all: [Alarm], from: Instant, to: Instant) {
        // Muted alarms cause no work for operators.
        let told = all.filter { $0.alert.fate != .muted }
        let begun = told.filter { $0.alert.episode.start >= from }
        self.from = from
        self.to = to
        alarms = begun.count
        daily = Double(begun.count) / max(1, Double(to.microseconds(since: from)) / Double(Self.day))
        worstBurst = Self.worstBurst(begun.map(\.alert.episode.start).sorted())
        byPriority = Dictionary(begun.map { ($0.alert.priority, 1) }, uniquingKeysWith: +)
        let line = to.advanced(byMicroseconds: -Self.day)
        openForADay = told.count { !$0.isOver && $0.alert.episode.start < line }
        noisiest = Self.noisiest(begun)
    }

    private static func worstBurst(_ starts: [Instant]) -> Int {
        var (first, worst) = (0, 0)
        for (index, start) in starts.enumerated() {
            while start.microseconds(since: starts[first]) >= burst { first += 1 }
            worst = max(worst, index - first + 1)
        }
        return worst
    }

    private static func noisiest(_ alarms: [Alarm]) -> [Source] {
        let sources = Dictionary(grouping: alarms, by: \.alert.episode.series).map { series, alarms in
            let times = alarms.reduce(0) { $0.addingReportingOverflow($1.alert.times).partialValue }
            return Source(device: series.device, metric: series.metric, alarms: alarms.count, times: times)
        }
        let order = sources.sorted {
            ($1.alarms, $1.times, $0.device, $0.metric) < ($0.alarms, $0.times, $1.device, $1.metric)
        }
        return Array(order.prefix(noisiestMax))
    }

    private func share(of priority: AlarmPriority) -> Double {
        alarms > 0 ? Double(byPriority[priority] ?? 0) / Double(alarms) : 0
    }

    var isBearable: Bool {
        let isUrgentRare = share(of: .high) <= Self.highShareMax && share(of: .medium) <= Self.mediumShareMax
        return daily <= Self.dailyMax && worstBurst <= Self.burstMax && (isUrgentRare || alarms < Self.sharedMin)
    }
}

extension Handlers {
    /// `GET /alarms/load`: alarm statistics for the last week.
    func getAlarmLoad(_ call: Call) async throws -> Answer {
        let now = node.receiptTime()
        let from = now.advanced(byMicroseconds: -Int64(AlarmLoad.days) * AlarmLoad.day)
        let alarms: [Alarm]
        do {
            alarms = try await node.alarmList.alarms(
                AlarmQuery(from: from, to: .distantFuture, limit: HTTPLimits.alarmsMax), in: Set(Alarm.State.allCases))
        } catch {
            throw problem(of: error)
        }
        // A truncated list holds the latest alarms, so shorten the period to match.
        let isCut = alarms.count >= HTTPLimits.alarmsMax
        let start = isCut ? alarms.map(\.alert.episode.start).min() ?? from : from
        var json = JSONWriter()
        json.write(AlarmLoad(alarms, from: max(from, start), to: now))
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }
}

extension JSONWriter {
    fileprivate mutating func write(_ load: AlarmLoad) {
        object { json in
            json.key("from")
            json.value(load.from)
            json.key("to")
            json.value(load.to)
            json.key("alarms")
            json.value(load.alarms)
            json.key("daily")
            json.value(load.daily)
            json.key("worst_10_minutes")
            json.value(load.worstBurst)
            json.key("high")
            json.value(load.byPriority[.high] ?? 0)
            json.key("medium")
            json.value(load.byPriority[.medium] ?? 0)
            json.key("low")
            json.value(load.byPriority[.low] ?? 0)
            json.key("open_for_a_day")
            json.value(load.openForADay)
            json.key("bearable")
            json.value(load.isBearable)
            json.key("noisiest")
            json.array(load.noisiest) { json, source in
                json.object { json in
                    json.key("device_id")
                    json.value(source.device.text)
                    json.key("type")
                    json.value(source.metric.text)
                    json.key("alarms")
                    json.value(source.alarms)
                    json.key("times")
                    json.value(source.times)
                }
            }
        }
    }
}
