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
        package var language = Language.english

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
        let (measure, say) = (Measure(self, subject), subject.language)
        var text = words(subject, measure)
        if let others = expected.map(measure.of), peers == nil {
            text +=
                kind == .context
                ? say(", where the other metrics say \(others)") : say("; the other metrics say \(others)")
        }
        if isDeleted { text += say("; its readings were deleted") }
        if isUnwatched { text += say("; its limit was removed") }
        return isRetired ? text + say("; the device was retired") : text
    }

    private func words(_ subject: Subject, _ measure: Measure) -> String {
        let say = subject.language
        let names = metrics.map(subject.metricName).joined(separator: say(" and "))
        // The node measured a span at the worst reading, and the state may have lasted since.
        let (shown, lasted) = (measure.of(value), say.duration(seconds: seconds ?? 0))
        switch kind {
        case .unexpected:
            return measure.offUsual()
                ?? measure.after(measure.than(side, hour == nil ? say("expected") : say("usual at this hour")))
        case .record:
            let beyond = side == .above ? say("above") : side == .below ? say("below") : say("beyond")
            let before = say("never \(beyond) \(say.number(edge ?? .nan)) before")
            return measure.offUsual(value) ?? "\(measure.after(measure.than(side, say("ever")), value)), \(before)"
        case .lasting: return measure.offUsual() ?? measure.after(say("still unusual"))
        case .unlikeOthers: return measure.offUsual() ?? measure.after(say("far from what other devices report"))
        case .unusual: return measure.offUsual() ?? measure.after(say("an unusual value"))
        case .limit: return limitWords(measure)
        case .state: return say("is in the state \(phrase ?? say("that its limit names"))")
        case .rare: return say("shows \(shown), which it rarely does")
        case .restless:
            let much = times.flatMap { $0 >= 2 ? say("fluctuates about \(say.count($0)) times as much as usual") : nil }
            return (metrics.isEmpty ? "" : names + " ") + (much ?? say("fluctuates more than usual"))
        case .stuck: return say("stuck at \(shown) for at least \(lasted)")
        case .stopped: return say("the counter has stopped")
        case .staying:
            return say(
                "\(side == .above ? say("above") : say("at or below")) \(shown) for at least \(lasted), longer than ever before"
            )
        case .drift:
            return say(
                "drifting: \(measure.of(distance)) \(measure.word(side)) over the last day than on the days before")
        case .baseLoad, .creep, .starts, .runLength, .routine, .timetable, .late, .shifted:
            return DiaryText.words(for: self, measure)
        case .forecast: return forecastWords(measure)
        case .due: return dueWords(say)
        case .peers: return peersWords(measure)
        case .split:
            let (part, all) = (say.count(Double(apart ?? 0)), say.count(Double(apart ?? 0) + Double(peers ?? 0)))
            let named = (group?.named.map(subject.deviceName) ?? []) + metrics.map(subject.metricName)
            let more = Double(apart ?? 0) - Double(named.count + 1)
            let fallen = named.joined(separator: ", ") + (more > 0 ? say(" and \(say.count(more)) more") : "")
            return say(
                "its group has split: \(part) of \(all) are near \(shown), and the others near \(measure.of(expected))")
                + (named.isEmpty ? "" : say("; with it: \(fallen)"))
        case .notANumber: return say("the device sent a value that is not a number")
        case .offLevel:
            let metric = metrics.first ?? subject.metric
            let unit = metric == subject.metric ? subject.unit : subject.metricUnit(metric)
            let word = measure.word(side, isTemperature: Measure.isTemperature(metric, unit: unit ?? ""))
            return say("\(names) stays \(word) than usual")
        case .offTogether: return say("\(names) are both away from their usual values")
        case .disagreement: return say("\(names) do not move together as they usually do")
        case .context: return say("\(names) is \(shown)")
        case .silence: return silenceWords(say)
        case .offline: return silenceWords(say) + say("; it is reported offline")
        case .expired: return silenceWords(say) + say("; its last value has expired")
        case .groupSilence, .groupAnomaly: return groupWords(subject, measure)
        case .other: return phrase(in: say) ?? Self.words(for: subject.what, measure)
        }
    }

    /// Follows the words for what holds now, with those for a graver fault that has passed.
    package static func text(earlier words: String, in say: Language) -> String { say("; earlier: \(words)") }

    private func limitWords(_ measure: Measure) -> String {
        let say = measure.say
        let numbers = (bound.map { [$0] } ?? bounds).map(measure.of).joined(separator: say(" to "))
        let limit = numbers.isEmpty ? say("its limit") : say("the limit of \(numbers)")
        let place = side == .above ? say("above") : side == .below ? say("below") : say("not yet safely within")
        return "\(value.map { measure.of($0) + ", " } ?? "")\(place) \(limit)"
    }

    /// Wear speeds up, so a straight line is more often late than early.
    private func forecastWords(_ measure: Measure) -> String {
        let (say, limit) = (measure.say, measure.of(bound))
        guard let seconds, seconds > 0 else { return say("has reached \(limit), as was forecast") }
        let days = (seconds / 86_400).rounded()
        guard days > 0 else { return say("reaches \(limit) within hours") }
        return days == 1
            ? say("reaches \(limit) in about 1 day, or sooner")
            : say("reaches \(limit) in about \(say.count(days)) days, or sooner")
    }

    func dueWords(_ say: Language) -> String {
        if let metric = metrics.first {
            return say("its running hours cannot be counted, because \(metric.text) has no readings or no unit of time")
        }
        guard let date else {
            let (hours, every) = (say.count(value ?? 0), say.number(bound ?? 0))
            return isOverdue
                ? say("has run \(hours) hours, and its service was due at \(every)")
                : say("has run \(hours) of the \(every) hours until its service")
        }
        let own = isOverdue ? say("its calibration was due on \(date)") : say("its calibration is due on \(date)")
        guard let peers else { return own }
        return own
            + (peers == 1
                ? say(", like that of 1 other sensor")
                : say(", like that of \(say.count(Double(peers))) other sensors"))
    }

    /// A share is plainer than two numbers only if it is large, and never for a temperature.
    private func peersWords(_ measure: Measure) -> String {
        let (own, theirs, say) = (value ?? 0, expected ?? 0, measure.say)
        let percent = (100 * abs(own - theirs) / theirs).rounded()
        let isShare = !measure.isTemperature && own >= 0 && (10...100).contains(percent)
        let share = own < theirs ? say("gives \(say.count(percent)) % less") : say("gives \(say.count(percent)) % more")
        let others = peers == 1 ? say("its 1 peer") : say("its \(say.count(Double(peers ?? 0))) peers")
        return say(
            "\(isShare ? share : measure.word(side)) than \(others): \(measure.of(value)), where they have \(measure.of(expected))"
        )
    }

    private func silenceWords(_ say: Language) -> String {
        let none = isOfSeries ? say("no readings of this metric") : say("no readings")
        let words = seconds.map { say("\(none) for \(say.duration(seconds: $0))") } ?? none
        guard let interval else { return words }
        let span = say.duration(seconds: interval)
        let rhythm = span.hasPrefix("1 ") ? say("every\(span.dropFirst())") : say("every \(span)")
        return say("\(words); it usually reports \(interval < 1 ? say("at least once a second") : rhythm)")
    }

    private func groupWords(_ subject: Subject, _ measure: Measure) -> String {
        let say = subject.language
        func count(_ number: Int) -> String { say.count(Double(number)) }
        let who =
            group.map { $0.count == 1 ? say("1 device") : say("\(count($0.count)) devices") } ?? say("several devices")
        var words =
            kind == .groupSilence ? say("\(who) fell silent together") : say("\(who) showed unusual values together")
        guard let group else { return words }
        words += ": " + group.named.map(subject.deviceName).joined(separator: ", ")
        if group.more > 0 { words += say(" and \(count(group.more)) more") }
        if bound != nil { words += say("; the worst is \(limitWords(measure))") }
        guard let back = group.back, let total = group.total else { return words }
        return words
            + (back == 1 ? say("; 1 of \(count(total)) is back") : say("; \(count(back)) of \(count(total)) are back"))
    }

    /// Words for a reason that is missing, cut short, or from a newer node.
    private static func words(for what: AlarmSign, _ measure: Measure) -> String {
        let say = measure.say
        return switch what {
        case .far: measure.offUsual() ?? measure.after(say("far outside its usual range"))
        case .level: measure.offUsual() ?? measure.after(say("outside its usual range"))
        case .contact: say("in a state that it rarely has")
        case .stuck: say("the value does not change")
        case .pattern: say("in one state for longer than ever before")
        case .drift: say("drifting away from its earlier values")
        case .together: say("its values do not fit together as they usually do")
        case .peers: say("unlike its peers")
        case .silence: say("no readings")
        case .limit: say("outside its limit")
        case .forecast: say("heading for its limit")
        case .due: say("a calibration or a service is due")
        case .system: say("Starling itself is in trouble")
        }
    }
}
