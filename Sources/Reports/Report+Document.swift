import Plant
import Ports
package import Telemetry

/// A report in words.
extension Report {
    private typealias Cell = Document.Cell
    /// The most gaps that a page names for one series.
    private static let gapsNamedMax = 12

    /// - Parameter isSheet: For a spreadsheet, the days of all series are one table.
    package func document(in say: Language, isSheet: Bool) -> Document {
        let title = say("Log of \(place ?? say("the plant")), \(monthText)")
        var document = Document(title, in: say)
        let zone = [month.lowerBound, month.upperBound].map { AlarmLimit.short(Double(clock.offset(at: $0)) / 3.6e9) }
            .map { $0.hasPrefix("-") ? "UTC" + $0 : "UTC+" + $0 }
        document.remarks = [
            say(
                "Made by Starling on \(clock.minute(of: made)). Times are local: \(zone[0] == zone[1] ? zone[0] : say("\(zone[0]), then \(zone[1])"))."
            ),
            say("A reading counts until the next, but not through a gap. The limits are those of today."),
        ]
        if isCut {
            document.remarks.append(say("This log is incomplete, because it is too long. Choose a smaller place."))
        }
        let lists = [alarmsTable(say), correctionsTable(say), notesTable(say)]
        document.tables =
            isSheet
            ? [sheet(say), gapsTable(say)] + lists : [overview(say)] + lists + series.map { table(of: $0, $1, say) }
        return document
    }

    private func name(of device: DeviceID?, _ metric: Metric?) -> String {
        guard let device else { return "" }
        let own = names[device]
        return (own.name ?? device.text) + (metric.map { ", " + (own.metrics[$0]?.name ?? $0.text) } ?? "")
    }

    private func unit(of series: Series) -> String { names[series.device].metrics[series.metric]?.unit ?? "" }
    private func minutes(_ microseconds: Int64) -> Cell { .number((Double(microseconds) / 6e6).rounded(.up) / 10) }
    private func text(of span: Range<Instant>) -> String {
        let (from, to) = (clock.minute(of: span.lowerBound), clock.minute(of: span.upperBound))
        return from == to ? from : "\(from) – \(from.prefix(10) == to.prefix(10) ? String(to.suffix(5)) : to)"
    }

    private func text(of limit: AlarmLimit, _ say: Language) -> String {
        let parts = [
            limit.low.map { say("below \(say.number($0))") }, limit.high.map { say("above \(say.number($0))") },
        ]
        return (parts.compactMap(\.self) + limit.states).joined(separator: say(" or "))
    }

    private func figures(of day: DayLog.Day) -> [Cell] {
        [.text(clock.date(of: day.span.lowerBound)), .number(Double(day.count))]
            + [day.low, day.mean, day.high].map { .number(day.count > 0 ? $0 : nil) }
    }

    private func headings(_ say: Language) -> [String] {
        [say("Day"), say("Readings"), say("Minimum"), say("Mean"), say("Maximum")]
    }

    private func overview(_ say: Language) -> Document.Table {
        let rows = series.map { series, log -> [Cell] in
            let days = log.days.filter { $0.count > 0 }
            return [
                .text(name(of: series.device, series.metric)), .text(unit(of: series)), .number(days.map(\.low).min()),
                .number(days.map(\.high).max()),
                log.limits.isEmpty ? .number(nil) : minutes(log.days.reduce(0) { $0 + $1.beyondAny }),
                minutes(log.days.reduce(0) { $0 + $1.inGaps }),
            ]
        }
        return Document.Table(
            say("The month"),
            [
                say("Series"), say("Unit"), say("Minimum"), say("Maximum"), say("Minutes beyond a limit"),
                say("Minutes in gaps"),
            ], rows,
            remark: rows.isEmpty ? say("None.") : "")
    }

    private func table(of series: Series, _ log: DayLog, _ say: Language) -> Document.Table {
        var remarks = [
            say(
                "Sensor: \(names.fittings.ancestry(of: series.device).map(\.text).joined(separator: say(", before that ")))."
            )
        ]
        if let place = names[series.device].place { remarks.append(say("Place: \(place).")) }
        if log.errorsCount > 0 { remarks.append(say("Sensor errors, which do not count: \(log.errorsCount).")) }
        if case let named = log.gaps.prefix(Self.gapsNamedMax), !named.isEmpty {
            let more = log.gaps.count > named.count ? say(" and \(log.gaps.count - named.count) more") : ""
            remarks.append(say("Gaps: \(named.map(text).joined(separator: "; ") + more)."))
        }
        let unit = unit(of: series)
        return Document.Table(
            name(of: series.device, series.metric) + (unit.isEmpty ? "" : " (\(unit))"),
            headings(say) + log.limits.map { say("Minutes \(text(of: $0, say))") } + [say("Minutes in gaps")],
            log.days.map { figures(of: $0) + $0.beyond.map(minutes) + [minutes($0.inGaps)] },
            remark: remarks.joined(separator: " "))
    }

    private func sheet(_ say: Language) -> Document.Table {
        let width = series.map(\.log.limits.count).max() ?? 0
        let rows = series.flatMap { series, log in
            let own = [
                name(of: series.device, series.metric), series.device.text, series.metric.text,
                names[series.device].place ?? "", unit(of: series),
            ]
            let limits = log.limits.map { text(of: $0, say) }
            return log.days.map { day -> [Cell] in
                let each = zip(limits, day.beyond).flatMap { [Cell.text($0), minutes($1)] }
                return own.map(Cell.text) + figures(of: day) + [minutes(day.beyondAny), minutes(day.inGaps)] + each
                    + repeatElement(Cell.text(""), count: 2 * (width - limits.count))
            }
        }
        let limits = (0..<width).flatMap { [say("Limit \($0 + 1)"), say("Minutes beyond limit \($0 + 1)")] }
        let own = [say("Series"), say("Device"), say("Metric"), say("Place"), say("Unit")]
        return Document.Table(
            "", own + headings(say) + [say("Minutes beyond a limit"), say("Minutes in gaps")] + limits, rows)
    }

    private func gapsTable(_ say: Language) -> Document.Table {
        let rows = series.flatMap { series, log in
            log.gaps.map {
                [
                    name(of: series.device, series.metric), clock.minute(of: $0.lowerBound),
                    clock.minute(of: $0.upperBound),
                ].map(Cell.text)
            }
        }
        return Document.Table(say("Gaps"), [say("Series"), say("From"), say("To")], rows)
    }

    private func signed(_ remark: Alarm.Remark, _ say: Language) -> String {
        "\(remark.by == "anybody" ? say("anybody") : remark.by), \(clock.minute(of: remark.at))"
            + (remark.note.isEmpty ? "" : ": " + remark.note)
    }

    /// The notes and reasons that the Sparkplug reader writes.
    private func spanNotes(_ say: Language) -> [String] {
        [
            say("The clock of the edge node seems to have changed, so readings in this span may have wrong times"),
            say("Presumed values: the edge node confirmed some repetitions in this span late or never"),
            say("A Sparkplug birth may have been missed, so these values may be outdated or of another metric"),
        ]
    }

    /// Only the texts that Starling itself has written are translated.
    private func signed(_ entry: JournalEntry, _ say: Language) -> String {
        let text =
            switch entry.kind {
            case .strike where entry.metric == nil:
                say("Sparkplug messages may have been lost or late, so these values may have been outdated")
            case .note where !entry.span.isEmpty, .strike:
                zip(spanNotes(.english), spanNotes(say)).first { $0.0 == entry.remark.note }?.1 ?? entry.remark.note
            default: entry.remark.note
            }
        return signed(Alarm.Remark(by: entry.remark.by, at: entry.remark.at, note: text), say)
            + (entry.withdrawal.map { "\n" + say("Taken back by \(signed($0, say))") } ?? "")
    }

    private func signed(_ record: ActRecord, _ say: Language) -> String {
        let words = signed(record.remark, say)
        return switch record.kind {
        case .acknowledge, .accept: words
        case .shelve: say("Under repair: \(words)")
        case .unacknowledge, .reopen, .unshelve: say("Taken back by \(words)")
        }
    }

    private func list(_ title: String, _ headings: [String], _ rows: [[String]], _ say: Language) -> Document.Table {
        Document.Table(title, headings, rows.map { $0.map(Cell.text) }, remark: rows.isEmpty ? say("None.") : "")
    }

    private func alarmsTable(_ say: Language) -> Document.Table {
        let notes = Dictionary(grouping: entries.filter { $0.kind == .note }, by: \.link)
        let rows = alarms.map { alarm in
            let episode = alarm.alert.episode
            let history = alarm.history
            let seen = history.filter { !$0.kind.isOfShelving }.map { signed($0, say) }
            let noted =
                history.filter(\.kind.isOfShelving).map { signed($0, say) }
                + (notes[alarm.id.address] ?? []).map { signed($0, say) }
            let subject =
                episode.kind.isOfDevice
                ? name(
                    of: episode.series.device,
                    episode.kind == .anomaly || episode.isSilenceOfSeries ? episode.series.metric : nil) + ": " : ""
            return [
                clock.minute(of: episode.start), episode.end.map(clock.minute) ?? say("goes on"),
                subject + episode.words(names: names, in: say)
                    + (alarm.ending?.remark(in: say).map { " (\($0))" } ?? ""),
                seen.isEmpty ? say("nobody") : seen.joined(separator: "\n"), noted.joined(separator: "\n"),
            ]
        }
        return list(say("Alarms"), [say("From"), say("To"), say("Alarm"), say("Seen by"), say("Notes")], rows, say)
    }

    private func correctionsTable(_ say: Language) -> Document.Table {
        let rows = entries.compactMap { entry -> [String]? in
            let what: String
            switch (entry.kind, entry.readings) {
            case (.strike, let struck?) where struck.count == 1:
                what = say("One reading was struck out: \(say.number(struck.low))")
            case (.strike, let struck?):
                what = say(
                    "\(struck.count) readings were struck out: \(say.number(struck.low)) to \(say.number(struck.high))")
            case (.strike, nil) where entry.metric != nil: what = say("The readings in this span were struck out")
            case (.strike, nil): what = say("The repeated values of the device were struck out")
            case (.deletion, _): what = say("Readings were deleted")
            case (.replacement, _):
                what = say("The sensor \(entry.device?.text ?? "") was replaced by \(entry.link ?? "")")
            default: return nil
            }
            return [text(of: entry.span), name(of: entry.device, entry.metric), what, signed(entry, say)]
        }
        let borrowed = borrowings.map {
            [
                text(of: $0.span), $0.name ?? $0.device.text,
                say("The sensor \($0.device.text) was fitted elsewhere, so this log lacks its readings and alarms"),
                signed($0.remark, say),
            ]
        }
        let changes = limitChanges.map {
            [clock.minute(of: $0.time), name(of: $0.device, nil), say("A limit was set or removed"), $0.reason]
        }
        return list(
            say("Corrections"), [say("Time"), say("Series"), say("What"), say("Who and why")],
            rows + borrowed + changes, say)
    }

    private func notesTable(_ say: Language) -> Document.Table {
        let listed = Set(alarms.map(\.id.address))
        let rows = entries.filter { $0.kind == .work || ($0.kind == .note && !listed.contains($0.link ?? "")) }.map {
            [
                text(of: $0.span), $0.place ?? name(of: $0.device, $0.metric),
                $0.kind == .work ? say("Planned work: \(signed($0, say))") : signed($0, say),
            ]
        }
        return list(say("Notes and planned work"), [say("Time"), say("About"), say("Note")], rows, say)
    }
}
