/// The fittings in force, joined into chains. A sensor can serve in several chains, one after the other.
package struct Fittings: Hashable, Sendable {
    /// The most devices that one history goes back through.
    package static let chainMax = 32

    /// The fittings that put each device in or take it out, oldest first.
    private var byDevice = DeviceMap<[Fitting]>()

    package init(_ all: [Fitting] = []) {
        for fitting in all { add(fitting) }
    }

    package subscript(device: DeviceID) -> [Fitting] { byDevice[device] ?? [] }

    package mutating func add(_ fitting: Fitting) {
        for device in [fitting.old, fitting.new] {
            byDevice[device] = (self[device] + [fitting]).sorted { ($0.entered, $0.old) < ($1.entered, $1.old) }
        }
    }

    package mutating func remove(_ fitting: Fitting) {
        for device in [fitting.old, fitting.new] {
            let rest = self[device].filter { $0 != fitting }
            byDevice[device] = rest.isEmpty ? nil : rest
        }
    }

    /// The fitting that takes the device out, unless that is in use again.
    package func exit(of device: DeviceID) -> Fitting? {
        self[device].last(where: \.hasBegun).flatMap { $0.old == device && $0.reused == nil ? $0 : nil }
    }

    /// The fitting that concerned the old sensor last before this one.
    package func before(_ fitting: Fitting) -> Fitting? { self[fitting.old].last { $0.entered < fitting.entered } }

    /// The fittings that led to the device's present place, newest first.
    package func lineage(of device: DeviceID) -> [Fitting] {
        var (chain, device) = ([Fitting](), device)
        var next = exit(of: device).map(before) ?? self[device].last(where: \.hasBegun)
        while let fitting = next, fitting.new == device, chain.count < Self.chainMax {
            chain.append(fitting)
            (device, next) = (fitting.old, before(fitting))
        }
        return chain
    }

    /// A fitting and those that have followed it in its place, oldest first.
    package func onward(from first: Fitting?) -> [Fitting] {
        var (chain, next) = ([Fitting](), first)
        while let fitting = next, fitting.hasBegun, chain.count < Self.chainMax {
            chain.append(fitting)
            next = self[fitting.new].first { $0.entered > fitting.entered }.flatMap { $0.old == fitting.new ? $0 : nil }
        }
        return chain
    }

    /// The fitting from which on a limit that names one device passes to others.
    package func carrier(of limit: AlarmLimit) -> Fitting? {
        guard let device = limit.device else { return nil }
        return self[device].first { $0.old == device && ($0.reused == nil || $0.keptLimits.contains(limit.id)) }
    }

    /// The fittings through which a mute or planned work passes, if a person named the device at this time.
    package func heirs(of device: DeviceID, namedAt time: Instant) -> [Fitting] {
        onward(from: self[device].first { $0.old == device && time < $0.reused ?? .distantFuture })
    }

    /// The sensors for which work or a shelving holds, if a person named the device at this time. It stays in its place.
    package func holders(of device: DeviceID, namedAt time: Instant) -> [DeviceID] {
        guard heir(of: device, at: time) != nil else { return [] }
        return heirs(of: device, namedAt: time).reduce([device]) { all, fitting in
            Array(all.dropLast(fitting.reused == nil ? 0 : 1)) + [fitting.new]
        }
    }

    /// The fitting that has brought the device to its place from somewhere else.
    package func move(of device: DeviceID) -> Fitting? { lineage(of: device).first.flatMap { $0.isSpare ? $0 : nil } }

    /// Whether a value says nothing of the present, because its sensor has been moved or relieved since.
    package func isOutdated(_ series: Series, heardAt time: Instant) -> Bool {
        guard !self[series.device].isEmpty else { return false }
        if let exit = exit(of: series.device), let end = exit.takenOver, exit.matches[old: series.metric].isLive {
            return time < end
        }
        return move(of: series.device).map { time < $0.at } ?? false
    }

    /// The device itself, and then those that it has replaced, newest first.
    package func ancestry(of device: DeviceID) -> [DeviceID] { [device] + lineage(of: device).map(\.old) }

    /// The metric's name, and those that it had on earlier sensors. Those of `t` count for `t[1]` and `t.state`.
    package func names(of metric: Metric, of device: DeviceID) -> [Metric] {
        var names = [metric]
        let chain = lineage(of: device)
        guard !chain.isEmpty else { return names }
        metric.forEachName(withStates: true) { own, _ in
            var name = own
            for fitting in chain {
                guard let match = fitting.matches[new: name] else { break }
                name = match.old
                names.append(name)
            }
        }
        return names
    }

    /// The series that continues this one today, or else this one.
    package func heir(of series: Series) -> Series {
        var heir = series
        for fitting in onward(from: exit(of: series.device)) {
            guard let metric = fitting.matches[old: heir.metric].new else { break }
            heir = Series(device: fitting.new, metric: metric)
        }
        return heir
    }

    /// The device that is today where this one was at that time; nil if it was waiting as a spare.
    package func heir(of device: DeviceID, at time: Instant) -> DeviceID? {
        let next = self[device].first { $0.hasBegun && time < ($0.old == device ? $0.reused ?? .distantFuture : $0.at) }
        guard let next else { return device }
        return next.new == device && next.isSpare ? nil : onward(from: next).last?.new
    }

    package func isTakenOut(_ device: DeviceID, lastHeard: Instant) -> Bool {
        self[device].last { $0.takenOver != nil }.map { $0.old == device && lastHeard < $0.end ?? lastHeard } ?? false
    }
}
