import Formats
import HTTPServer
import HTTPTypes
import Ports
import Telemetry

/// Says how a file is understood, and what it would meet on the node.
extension Handlers {
    func preview(of content: UploadContent) async throws(Problem) -> Answer {
        let entries = SeriesCatalog.joined(content.entries)
        let (shown, names) = (entries.prefix(HTTPLimits.previewSeriesMax), node.names)
        var known: [DeviceID: [Metric]] = [:]
        for device in Set(shown.map(\.series.device)) {
            do { known[device] = try await node.fleet.device(device)?.metrics } catch { throw problem(of: error) }
        }
        let stopped = ImportBook.warning(await node.status.ledgerOfFlock())
        let tooOld = entries.map(\.extent.first).min().flatMap {
            ImportClashes.warning(ofFirst: $0, keptFrom: keptFrom)
        }
        var json = JSONWriter()
        json.object { json in
            json.key("question")
            json.value(content.question(beside: names))
            json.member("form", content.report?.form.joined(separator: ", ") ?? "")
            json.member("columns", content.report?.columns ?? "")
            json.key("readings")
            json.value(content.readingsCount)
            json.key("skipped")
            json.value(content.report.map { $0.bad.count + $0.gaps.count } ?? 0)
            json.key("warnings")
            json.array(
                [tooOld, stopped].compactMap(\.self) + content.warnings
                    + UploadContent.clashes(of: entries, known, names)
            ) {
                $0.value($1)
            }
            json.key("series_count")
            json.value(entries.count)
            json.key("series")
            json.array(shown) { $0.write($1, isNew: known[$1.series.device]?.contains($1.series.metric) != true) }
        }
        return Answer(json: json, headers: [.cacheControl: "no-store"])
    }

    /// The time before which `--retention` drops readings.
    var keptFrom: Instant? { settings.retention.map { node.receiptTime().advanced(byMicroseconds: -$0) } }
}

extension UploadContent {
    fileprivate static func clashes(
        of entries: [SeriesCatalog.Entry], _ known: [DeviceID: [Metric]], _ names: NameCatalogue
    )
        -> [String]
    {
        let pairs = known.flatMap { device, metrics in
            let own = entries.filter { $0.series.device == device }.map(\.series.metric.text)
            return ImportClashes.lookalikes(among: own, beside: metrics.map(\.text))
        }
        let units = entries.compactMap { entry in
            ImportClashes.difference(of: entry.series, entry.unit, from: names.unit(of: entry.series))
        }
        return [ImportClashes.warning(ofLookalikes: pairs), ImportClashes.warning(ofUnits: units)].compactMap(\.self)
    }

    func question(beside names: NameCatalogue) -> String? {
        guard question == nil, !namesMetrics else { return question }
        return entries.compactMap(\.self).compactMap {
            ImportClashes.question(of: $0.series, $0.unit, from: names.unit(of: $0.series))
        }.first
    }

    var readingsCount: Int { entries.reduce(0) { $0 + ($1?.extent.count ?? 0) } }
}

extension NameCatalogue {
    func unit(of series: Series) -> String? { self[series.device].metrics[series.metric]?.unit }
}

extension JSONWriter {
    fileprivate mutating func write(_ entry: SeriesCatalog.Entry, isNew: Bool) {
        object { json in
            json.member("device_id", entry.series.device.text)
            json.member("type", entry.series.metric.text)
            json.member("unit", entry.unit)
            json.key("is_new")
            json.value(isNew)
            json.key("readings")
            json.value(entry.extent.count)
            json.key("first")
            json.value(entry.extent.first)
            json.key("last")
            json.value(entry.extent.last)
            json.member("min", entry.extent.low)
            json.member("max", entry.extent.high)
            guard !entry.states.isEmpty else { return }
            json.key("states")
            json.array(entry.states.values.sorted()) { $0.value($1) }
        }
    }
}
