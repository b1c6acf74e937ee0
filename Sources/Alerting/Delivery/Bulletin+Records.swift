package import Ports
package import Reports
package import Telemetry

/// The hand-over and the monthly report.
extension Bulletin {
    /// How many days back the hand-over before is searched.
    private static let handOverDaysMax: Int64 = 11

    /// The time of the bulletin before.
    package func since(_ settings: AlertSettings) -> Instant {
        Self.times(
            of: kind, for: target, settings, until: time.advanced(byMicroseconds: -1), days: Self.handOverDaysMax
        ).first
            ?? time.advanced(byMicroseconds: -Self.day)
    }

    /// What a report covers: the month before, or the whole days since the report before.
    package func span(_ settings: AlertSettings) -> Range<Instant> {
        let (unit, clock) = (kind == .days ? CalendarUnit.day : .month, settings.clock)
        let end = unit.period(around: time, on: clock).lowerBound
        let last = end.advanced(byMicroseconds: -1)
        return unit.period(around: kind == .days ? min(since(settings), last) : last, on: clock).lowerBound..<end
    }

    /// The places to which the receiver's rules confine it; none for the whole plant.
    package func places(_ settings: AlertSettings) -> [Place] {
        settings.rules(of: target).filter { $0.hours == .always }.compactMap(\.selector?.places).first
            ?? settings.filter.places
    }

    /// - Parameters:
    ///   - alarms: Those that are current, or were active since the last hand-over.
    ///   - entries: The notes of that time, and the work that is not over.
    package func handOver(
        alarms: [Alarm], entries: [JournalEntry], _ settings: AlertSettings, names: NameCatalogue, at now: Instant
    ) -> AlertDelivery {
        let (say, clock, since, places) = (settings.language, settings.clock, since(settings), places(settings))
        let alarms = alarms.filter { alarm in
            let episode = alarm.alert.episode
            let devices = episode.kind.isOfDevice ? [episode.series.device] : Array(alarm.alert.members.keys)
            return places.isEmpty || devices.isEmpty
                || devices.contains { Selector(places: places).covers(place: names.places[$0]) }
        }
        let entries = entries.reversed().filter { entry in
            places.isEmpty || places.contains { entry.concerns($0, names) }
        }
        func lines(_ states: Alarm.State...) -> [String] {
            alarms.filter { states.contains($0.state(at: now)) }.map { alarm in
                let seen = alarm.acknowledgement.map {
                    say(" (seen by \($0.by + ($0.note.isEmpty ? "" : ": " + $0.note)))")
                }
                return Self.line(of: alarm.alert.episode, names: names, settings)
                    + (alarm.ending?.remark(in: say).map { " (\($0))" } ?? "") + (seen ?? "")
            }
        }
        func lines(of kind: JournalEntry.Kind) -> [String] {
            entries.filter { $0.kind == kind }.map { entry in
                let span = kind == .work ? [entry.span.lowerBound, entry.span.upperBound] : [entry.remark.at]
                let about = entry.place ?? entry.device.map { names[$0].name ?? $0.text }
                return span.map(clock.minute).joined(separator: " – ") + " "
                    + [about, entry.remark.by].compactMap(\.self).joined(separator: ", ")
                    + (entry.remark.note.isEmpty ? "" : ": " + entry.remark.note)
            }
        }
        let (open, repair, over) = (
            lines(.open, .acknowledged), lines(.shelved) + lines(of: .work), lines(.unseen, .ended)
        )
        let sections = [
            (say("Still open"), open), (say("Under repair"), repair), (say("Notes"), lines(of: .note)),
            (say("Over"), over),
        ]
        return delivery(
            title: say("Hand-over"),
            text: say(
                "Since \(clock.minute(of: since)): \(open.count) open, \(repair.count) under repair, \(over.count) over."
            ),
            lines: sections.flatMap { title, lines in lines.isEmpty ? [] : [title + ":"] + Self.cut(lines, say) },
            page: "/#/hand-over?since=\(since.microseconds / 1_000)", settings, at: now)
    }

    /// - Parameter files: The reports as pages and as sheets. Only mail carries them.
    package func message(of reports: [Report], files: () -> [File], _ settings: AlertSettings, at now: Instant)
        -> AlertDelivery
    {
        let (say, month) = (settings.language, reports.first?.spanText ?? "")
        let lines = reports.map { report in
            let beyond = report.series.count { $0.log.days.contains { $0.beyondAny > 0 } }
            return say(
                "\(report.place ?? say("the plant")): \(report.series.count) series, \(beyond) of them beyond a limit at times; alarms: \(report.alarms.count)."
            )
        }
        return delivery(
            title: kind == .days ? say("Log") : say("Monthly log"), text: say("The log of \(month) is ready."),
            lines: lines,
            page: reports.first?.dates.map { "/report?format=html&from=\($0)&to=\($1)" } ?? "/#/log?month=\(month)",
            files: target.form == "mail" ? files() : [], settings, at: now)
    }
}
