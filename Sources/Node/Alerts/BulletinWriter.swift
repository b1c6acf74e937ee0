import Alerting
import Formats
import Plant
import Platform
import Ports
import Reports
import Telemetry

/// Composes bulletins from the store.
struct BulletinWriter {
    let store: any Store
    let desk: AlarmDesk
    let plantKeeper: PlantKeeper
    let alarmList: any AlarmListService
    let records: any JournalService
    let writer: ReportWriter

    /// - Returns: Nothing if the bulletin was sent before, or has nothing to tell.
    func compose(_ bulletin: Bulletin, _ settings: AlertSettings) async throws(StoreError) -> [AlertDelivery] {
        guard try await stored([bulletin.key]).isEmpty else { return [] }
        let (names, now) = (plantKeeper.names, SystemClock().instant)
        switch bulletin.kind {
        case .digest:
            let alarms = try await store.alarms(bulletin.digestQuery(settings))
            let untold = bulletin.untold(among: alarms, settings, names: names, at: now)
            if let collected = CollectedDigest(bulletin, settings, names: names, at: now) {
                let shelvings = try await desk.shelvings(at: now, in: plantKeeper)
                let pauses = Pauses(mutes: plantKeeper.plant.mutes(upTo: now), shelvings: shelvings)
                let all = untold + collected.kept(among: alarms, pauses: pauses)
                let rows = try await store.deliveries(of: all.flatMap { [$0.id, bulletin.mark(of: $0).alert] })
                return collected.deliveries(of: all, stored: rows)
            }
            let marks = try await stored(untold.map { bulletin.mark(of: $0) })
            return bulletin.digest(
                of: untold.filter { !marks.contains(bulletin.mark(of: $0)) }, settings, names: names, at: now)
        case .handOver:
            let since = bulletin.since(settings)
            let current = try await alarmList.alarms(
                AlarmQuery(limit: Self.handedOverMax), in: [.open, .acknowledged, .shelved])
            let over = try await alarmList.alarms(
                AlarmQuery(from: since, limit: Self.handedOverMax), in: [.unseen, .ended])
            let notes = try await records.journal(JournalQuery(.note)).filter { $0.remark.at >= since }
            let work = try await records.journal(
                JournalQuery(.work, in: now..<now.advanced(byMicroseconds: CalendarUnit.day.length)))
            return [bulletin.handOver(alarms: current + over, entries: notes + work, settings, names: names, at: now)]
        case .report, .days:
            let places = bulletin.places(settings).map { place in
                names.devices.first { Place($0.value.place ?? "") == place }?.value.place ?? place.text
            }
            var reports: [Report] = []
            for place in places.isEmpty ? [nil] : places as [String?] {
                reports.append(try await writer.report(of: place, in: bulletin.span(settings), on: settings.clock))
            }
            return [
                bulletin.message(
                    of: reports, files: { Self.files(of: reports, in: settings.language) }, settings, at: now)
            ]
        }
    }

    private static let handedOverMax = 10_000

    private static func files(of reports: [Report], in language: Language) -> [Bulletin.File] {
        let comma = language.marks(".") == ","
        return reports.enumerated().flatMap { index, report -> [Bulletin.File] in
            let name = report.fileName + (reports.count > 1 ? "-\(index + 1)" : "")
            let sheet = report.document(in: language, isSheet: true).csv(decimalComma: comma)
            return [
                (name + ".html", "text/html", report.document(in: language, isSheet: false).html(decimalComma: comma)),
                (name + ".csv", "text/csv", String(decoding: sheet, as: UTF8.self)),
            ]
        }
    }

    private func stored(_ keys: [AlertDelivery.Key]) async throws(StoreError) -> Set<AlertDelivery.Key> {
        Set(try await store.deliveries(of: keys.map(\.alert)).map(\.key)).intersection(keys)
    }
}
