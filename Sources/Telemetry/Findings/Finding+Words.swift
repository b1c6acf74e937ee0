/// The one plain wording of a finding. Dashboard/parts/explain.js has the same words in the reader's number format, and
/// a test compares the two.
extension Finding {
    /// What a finding is about.
    package struct Subject {
        let metric: Metric
        let value: Double?
        let unit: String?
        let states: [Double: String]
        let what: AlarmSign
        let usualNow: ClosedRange<Double>?
        let metricName: (Metric) -> String
        let deviceName: (DeviceID) -> String
        let metricUnit: (Metric) -> String?

        /// - Parameters:
        ///   - what: Gives the words for an unknown reason.
        ///   - usualNow: The usual range at this hour, which then replaces the finding's ranges.
        ///   - metricUnit: The units of the device's other metrics.
        package init(
            metric: Metric, value: Double?, unit: String?, states: [Double: String] = [:], what: AlarmSign,
            usualNow: ClosedRange<Double>? = nil,
            metricName: @escaping (Metric) -> String = { $0.text },
            deviceName: @escaping (DeviceID) -> String = { $0.text },
            metricUnit: @escaping (Metric) -> String? = { _ in nil }
        ) {
            self.metric = metric
            self.value = value
            self.unit = unit
            self.states = states
            self.what = what
            self.usualNow = usualNow
            self.metricName = metricName
            self.deviceName = deviceName
            self.metricUnit = metricUnit
        }
    }

    /// Says what is wrong: `9.5 °C, above the limit of 8 °C`. It has no statistics, no limit's ID and no time of day.
    package func text(about subject: Subject) -> String {
        let measure = Measure(self, subject)
        let others = expected.flatMap {
            peers == nil ? "\(kind == .context ? ", where" : ";") the other metrics say \(measure.of($0))" : nil
        }
        return words(subject, measure) + (others ?? "") + (isDeleted ? "; its readings were deleted" : "")
            + (isUnwatched ? "; its limit was removed" : "") + (isRetired ? "; the device was retired" : "")
    }

    private func words(_ subject: Subject, _ measure: Measure) -> String {
        let names = metrics.map(subject.metricName).joined(separator: " and ")
        // The node measured a span at the worst reading, and the state may have lasted since.
        let lasted = "for at least \(PlainNumber.duration(seconds: seconds ?? 0))"
        switch kind {
        case .unexpected:
            return measure.offUsual()
                ?? measure.after(measure.than(side, hour == nil ? "expected" : "usual at this hour"))
        case .record:
            let before = "never \(side?.rawValue ?? "beyond") \(PlainNumber.measured(edge ?? .nan)) before"
            return measure.offUsual(value) ?? "\(measure.after(measure.than(side, "ever"), value)), \(before)"
        case .lasting: return measure.offUsual() ?? measure.after("still unusual")
        case .unlikeOthers: return measure.offUsual() ?? measure.after("far from what other devices report")
        case .unusual: return measure.offUsual() ?? measure.after("an unusual value")
        case .limit: return limitWords(measure)
        case .state: return "is in the state \(phrase ?? "that its limit names")"
        case .rare: return "shows \(measure.of(value)), which it rarely does"
        case .restless:
            let much = times.flatMap { $0 >= 2 ? "about \(PlainNumber.count($0)) times as much as" : nil }
            return "\(metrics.isEmpty ? "" : names + " ")fluctuates \(much ?? "more than") usual"
        case .stuck: return "stuck at \(measure.of(value)) \(lasted)"
        case .stopped: return "the counter has stopped"
        case .staying:
            return "\(side == .above ? "above" : "at or below") \(measure.of(value)) \(lasted), longer than ever before"
        case .drift:
            return "drifting: \(measure.of(distance)) \(measure.word(side)) over the last day than on the days before"
        case .forecast: return forecastWords(measure)
        case .peers: return peersWords(measure)
        case .split:
            let (part, all) = (Double(apart ?? 0), Double(apart ?? 0) + Double(peers ?? 0))
            return "its group has split: \(PlainNumber.count(part)) of \(PlainNumber.count(all)) are near "
                + "\(measure.of(value)), and the others near \(measure.of(expected))"
        case .notANumber: return "the device sent a value that is not a number"
        case .offLevel:
            let metric = metrics.first ?? subject.metric
            let unit = metric == subject.metric ? subject.unit : subject.metricUnit(metric)
            let word = Measure.word(side, isTemperature: Measure.isTemperature(metric, unit: unit ?? ""))
            return "\(names) stays \(word) than usual"
        case .offTogether: return "\(names) are both away from their usual values"
        case .disagreement: return "\(names) do not move together as they usually do"
        case .context: return "\(names) is \(measure.of(value))"
        case .silence: return silenceWords
        case .offline: return "\(silenceWords); it is reported offline"
        case .expired: return "\(silenceWords); its last value has expired"
        case .groupSilence, .groupAnomaly: return groupWords(subject, measure)
        case .other: return phrase ?? Self.words(for: subject.what, measure)
        }
    }

    private func limitWords(_ measure: Measure) -> String {
        let numbers = (bound.map { [$0] } ?? bounds).map(measure.of).joined(separator: " to ")
        let limit = numbers.isEmpty ? "its limit" : "the limit of \(numbers)"
        return "\(value.map { measure.of($0) + ", " } ?? "")\(side?.rawValue ?? "not yet safely within") \(limit)"
    }

    /// Wear speeds up, so a straight line is more often late than early.
    private func forecastWords(_ measure: Measure) -> String {
        guard let seconds, seconds > 0 else { return "has reached \(measure.of(bound)), as was forecast" }
        let days = (seconds / 86_400).rounded()
        return "reaches \(measure.of(bound)) "
            + (days > 0 ? "in about \(PlainNumber.counted(days, "day")), or sooner" : "within hours")
    }

    /// A share is plainer than two numbers only if it is large, and never for a temperature.
    private func peersWords(_ measure: Measure) -> String {
        let (own, theirs) = (value ?? 0, expected ?? 0)
        let percent = (100 * abs(own - theirs) / theirs).rounded()
        let isShare = !measure.isTemperature && own >= 0 && (10...100).contains(percent)
        let than =
            isShare ? "gives \(PlainNumber.count(percent)) % \(own < theirs ? "less" : "more")" : measure.word(side)
        return "\(than) than its \(PlainNumber.counted(Double(peers ?? 0), "peer")): \(measure.of(value)), "
            + "where they have \(measure.of(expected))"
    }

    private var silenceWords: String {
        let length = seconds.map { " for \(PlainNumber.duration(seconds: $0))" } ?? ""
        let words = "no readings\(isOfSeries ? " of this metric" : "")\(length)"
        guard let interval else { return words }
        let span = PlainNumber.duration(seconds: interval)
        let rhythm = interval < 1 ? "at least once a second" : "every \(span.dropFirst(span.hasPrefix("1 ") ? 2 : 0))"
        return "\(words); it usually reports \(rhythm)"
    }

    private func groupWords(_ subject: Subject, _ measure: Measure) -> String {
        let verb = kind == .groupSilence ? "fell silent" : "showed unusual values"
        guard let group else { return "several devices \(verb) together" }
        func count(_ number: Int) -> String { PlainNumber.count(Double(number)) }
        var words = "\(PlainNumber.counted(Double(group.count), "device")) \(verb) together: "
        words += group.named.map(subject.deviceName).joined(separator: ", ")
        if group.more > 0 { words += " and \(count(group.more)) more" }
        if bound != nil { words += "; the worst is \(limitWords(measure))" }
        guard let back = group.back, let total = group.total else { return words }
        return "\(words); \(count(back)) of \(count(total)) \(back == 1 ? "is" : "are") back"
    }

    /// Words for a reason that is missing, cut short, or from a newer node.
    private static func words(for what: AlarmSign, _ measure: Measure) -> String {
        switch what {
        case .far: measure.offUsual() ?? measure.after("far outside its usual range")
        case .level: measure.offUsual() ?? measure.after("outside its usual range")
        case .contact: "in a state that it rarely has"
        case .stuck: "the value does not change"
        case .pattern: "in one state for longer than ever before"
        case .drift: "drifting away from its earlier values"
        case .together: "its values do not fit together as they usually do"
        case .peers: "unlike its peers"
        case .silence: "no readings"
        case .limit: "outside its limit"
        case .forecast: "heading for its limit"
        case .system: "Starling itself is in trouble"
        }
    }
}
