package import Detection
package import Ports
package import Telemetry

/// The groups of one kind that a node compares, and their news for the node that sends alerts.
///
/// Nothing here is stored. The sender names its active alarms with each question, and whichever node has their series
/// then follows them.
package struct PeerWatch: Sendable {
    private struct Key: Hashable {
        let name: String
        let metric: Metric
    }

    private struct News {
        var alarm: PeerAlarm
        var givenCount = 0
    }

    private struct NewsKey: Hashable, Comparable {
        let series: Series
        let start: Instant

        static func < (lhs: Self, rhs: Self) -> Bool { (lhs.start, lhs.series) < (rhs.start, rhs.series) }
    }

    /// The most alarms in one question or answer. The rest of an answer comes with the next.
    package static let alarmsMax = 5_000
    /// An alarm that finds no room among the news comes again with its next sample.
    private static let newsMax = 40_000
    /// An answer may be lost, so news are given this often.
    private static let givenMax = 3
    /// A member is dropped after this many microseconds without a sample.
    private static let unheardMax: Int64 = 7 * 86_400_000_000
    private static let sweepEvery: Int64 = 3_600_000_000

    package let kind: PeerGroup.Kind
    private var labels = DeviceMap<String>()
    private var groups: [(key: Key, group: PeerGroup)] = []
    private var numbers: [Key: Int] = [:]
    private var places: [Series: (group: Int, member: Int)] = [:]
    /// The groups that may have samples to judge.
    private var stirred: Set<Int> = []
    private var news: [NewsKey: News] = [:]
    private var sweptAt: Moment?

    package init(_ kind: PeerGroup.Kind) { self.kind = kind }

    package var hasNews: Bool { !news.isEmpty }

    /// The slot whose owner compares the devices with this label.
    package static func slot(of label: String) -> Slot { Slot(of: DeviceID(unchecked: "starling/peers/" + label)) }

    package mutating func use(_ labels: DeviceMap<String>, now: Moment) {
        guard kind == .labelled, labels != self.labels else { return }
        self.labels = labels
        sweep(now)
    }

    private func key(of series: Series) -> Key? {
        guard kind == .family else { return labels[series.device].map { Key(name: $0, metric: series.metric) } }
        return series.metric.family.map { Key(name: series.device.text, metric: $0) }
    }

    /// Passes over the samples that have no group of this kind.
    package mutating func take(_ samples: [PeerSample], now: Moment) {
        var found: [PeerAlarm] = []
        var last: Int?
        for sample in samples {
            let place = places[sample.series]
            guard let number = place?.group ?? group(for: sample) else { continue }
            let member = groups[number].group.take(sample, of: place?.member, now: now, &found)
            if place == nil { places[sample.series] = (number, member) }
            if number != last { stirred.insert(number) }
            last = number
        }
        note(found)
    }

    private mutating func group(for sample: PeerSample) -> Int? {
        guard sample.standing != .apart, let key = key(of: sample.series) else { return nil }
        if let number = numbers[key] { return number }
        numbers[key] = groups.count
        groups.append((key, PeerGroup(kind)))
        return groups.count - 1
    }

    /// Call it about once a second.
    package mutating func judge(now: Moment) {
        var found: [PeerAlarm] = []
        for number in exchange(&stirred, with: []) where groups[number].group.isDue {
            if groups[number].group.judge(now: now, &found) { stirred.insert(number) }
        }
        note(found)
        if sweptAt.map({ now.microseconds(since: $0) >= Self.sweepEvery }) ?? true { sweep(now) }
    }

    private mutating func note(_ alarms: [PeerAlarm]) {
        for alarm in alarms {
            let key = NewsKey(series: alarm.series, start: alarm.start)
            guard news.count < Self.newsMax || news[key] != nil else { continue }
            news[key] = News(alarm: alarm, givenCount: alarm.end == nil ? news[key]?.givenCount ?? 0 : 0)
        }
    }

    private mutating func sweep(_ now: Moment) {
        sweptAt = now
        let old = exchange(&groups, with: [])
        (numbers, places, stirred) = ([:], [:], [])
        for (key, var group) in old {
            group.keep(heardSince: now.advanced(byMicroseconds: -Self.unheardMax)) { self.key(of: $0) == key }
            let members = group.series
            guard !members.isEmpty else { continue }
            for (member, series) in members.enumerated() { places[series] = (groups.count, member) }
            numbers[key] = groups.count
            stirred.insert(groups.count)
            groups.append((key, group))
        }
    }

    /// The alarms that have begun, lasted or ended, oldest first.
    /// - Parameter active: The sender's active alarms of this kind, or `alarmsMax` of them.
    package mutating func answer(_ active: [PeerAlarm]) -> [PeerAlarm] {
        guard !active.isEmpty || !news.isEmpty else { return [] }
        let ended = Set(news.values.lazy.filter { $0.alarm.end != nil }.map(\.alarm.series))
        for alarm in active where !ended.contains(alarm.series) {
            if let place = places[alarm.series] { groups[place.group].group.adopt(alarm, as: place.member) }
        }
        let known = Set(active.lazy.map(\.series))
        return news.keys.sorted().prefix(Self.alarmsMax).compactMap { key in
            guard var item = news[key] else { return nil }
            item.givenCount += 1
            news[key] = item.givenCount < Self.givenMax ? item : nil
            // The sender has ended it, as when its device was deleted. If the fault lasts, it is a new alarm.
            if item.givenCount == Self.givenMax, item.alarm.end == nil, active.count < Self.alarmsMax,
                !known.contains(key.series), let place = places[key.series]
            {
                groups[place.group].group.forgetAlarm(of: place.member)
            }
            return item.alarm
        }
    }
}
