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

    /// The fitting that put the device in its present place, or after which it was used again.
    package func opening(of device: DeviceID) -> Fitting? {
        exit(of: device).map(before) ?? self[device].last(where: \.hasBegun)
    }

    /// The fittings that led to the device's present place, newest first.
    package func lineage(of device: DeviceID) -> [Fitting] {
        var (chain, device) = ([Fitting](), device)
        var next = opening(of: device)
        while let fitting = next, fitting.new == device, chain.count < Self.chainMax {
            chain.append(fitting)
            (device, next) = (fitting.old, before(fitting))
        }
        return chain
    }

    /// The fittings from this one to the last sensor that still belongs to its place, oldest first.
    package func onward(from first: Fitting?) -> [Fitting] {
        let chain = chain(from: first)
        guard let last = chain.last, isVacated(last) else { return chain }
        return Array(chain.prefix(chain.lastIndex { $0.reused == nil } ?? 0))
    }

    /// The fittings by which other sensors have taken over the device's work, oldest first.
    package func takeovers(from device: DeviceID) -> [Fitting] {
        Array(onward(from: exit(of: device)).prefix { $0.takenOver != nil })
    }

    /// Whether the new sensor has gone on to other equipment, and none has taken over from it.
    package func isVacated(_ fitting: Fitting) -> Bool {
        after(fitting).map { $0.new == fitting.new && $0.hasBegun } ?? false
    }

    private func after(_ fitting: Fitting) -> Fitting? { self[fitting.new].first { $0.entered > fitting.entered } }

    /// A fitting and all that have followed it in its place, oldest first.
    private func chain(from first: Fitting?) -> [Fitting] {
        var (chain, next) = ([Fitting](), first)
        while let fitting = next, fitting.hasBegun, chain.count < Self.chainMax {
            chain.append(fitting)
            next = after(fitting).flatMap { $0.old == fitting.new ? $0 : nil }
        }
        return chain
    }

    /// The fitting from which on a limit that names one device passes to others.
    package func carrier(of limit: AlarmLimit) -> Fitting? {
        guard let device = limit.device else { return nil }
        return self[device].first { $0.old == device && ($0.reused == nil || $0.keptLimits.contains(limit.id)) }
    }

    /// What a mute, work or a shelving holds back, if a person named the device at this time. A hold stays in its place.
    package func holders(of device: DeviceID, _ metric: Metric? = nil, namedAt time: Instant)
        -> [(device: DeviceID, metric: Metric?)]
    {
        guard !wasSpare(device, at: time) else { return [] }
        var (all, metric) = ([(device: device, metric: metric)], metric)
        for fitting in chain(from: self[device].first { $0.old == device && time < $0.reused ?? .distantFuture }) {
            if fitting.reused != nil { all.removeLast() }
            if let old = metric {
                guard let new = fitting.matches[old: old].new else { break }
                metric = new
            }
            if !isVacated(fitting) { all.append((fitting.new, metric)) }
        }
        return all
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
    /// - Parameters:
    ///   - first: The fitting to begin with, if that is not the one which takes the device out.
    ///   - isPresumed: Whether a metric without a match goes on under its own name. Else the answer is its last sensor.
    package func heir(of series: Series, from first: Fitting? = nil, isPresumed: Bool = false) -> Series {
        var heir = series
        for fitting in onward(from: first ?? exit(of: series.device)) {
            guard let metric = fitting.matches[old: heir.metric].new ?? (isPresumed ? heir.metric : nil) else { break }
            heir = Series(device: fitting.new, metric: metric)
        }
        return heir
    }

    /// The device that is today where this one was at that time; nil if it was a spare, or if all have left that place.
    package func heir(of device: DeviceID, at time: Instant) -> DeviceID? {
        guard let next = next(of: device, after: time) else { return device }
        guard !wasSpare(device, at: time) else { return nil }
        return onward(from: next).last?.new ?? (next.reused == nil ? next.old : nil)
    }

    private func wasSpare(_ device: DeviceID, at time: Instant) -> Bool {
        next(of: device, after: time).map { $0.new == device && $0.isSpare } ?? false
    }

    private func next(of device: DeviceID, after time: Instant) -> Fitting? {
        self[device].first { $0.hasBegun && time < ($0.old == device ? $0.reused ?? .distantFuture : $0.at) }
    }

    /// The sensors that the device replaces, or is replaced by.
    package func relatives(of device: DeviceID) -> [DeviceID] {
        ancestry(of: device) + self[device].flatMap { chain(from: $0).map(\.new) }
    }

    package func isTakenOut(_ device: DeviceID, lastHeard: Instant) -> Bool {
        self[device].last { $0.takenOver != nil }.map { $0.old == device && lastHeard < $0.end ?? lastHeard } ?? false
    }
}
