package import Plant
package import Ports
package import Telemetry

/// Finds the calibrations and services of the devices that are in use.
package struct DueSearch {
    package struct Findings: Hashable, Sendable {
        /// The most urgent first.
        package var all: [Due] = []
        /// Whether all owners and the store have answered.
        package var isWhole = true
        /// The counts that have grown, for the plant to keep.
        package var tallies: [HoursTally] = []

        package init(_ all: [Due] = []) { self.all = all }
    }

    private let node: any NodeService
    private let plant: PlantState

    /// - Parameter node: It may show only some places.
    package init(_ node: any NodeService, in plant: PlantState) { (self.node, self.plant) = (node, plant) }

    package func find(where isWanted: (DeviceID) -> Bool = { _ in true }) async -> Findings {
        let (names, now) = (node.names, node.receiptTime())
        let devices = names.devices.filter { device, own in
            (own.text(.calibrationDue) != nil || own.metrics.values.contains { $0.service != nil }) && isWanted(device)
        }
        var (found, counter) = (Findings(), RunningHours(node, in: plant, at: now))
        let today = node.archive.localClock.date(of: now)
        for answer in await SeriesListing.answers(for: Set(devices.map(\.key)), from: node.readings) {
            found.isWhole = answer.missing.isEmpty
            for one in answer.devices where !names.fittings.isTakenOut(one.device, lastHeard: one.time) {
                let all = one.metrics.map { Series(device: one.device, metric: $0.metric) }.sorted()
                let kept = all.filter { !names.isDropped($0) }
                let carrier = kept.first { !plant.limitIndex.limits(of: $0).isEmpty } ?? kept.first
                if let due = carrier.flatMap({ Due(calibrationOf: $0, in: names, today: today) }) {
                    found.all.append(due)
                }
                for metric in names[one.device].metrics.keys.sorted() {
                    let series = Series(device: one.device, metric: metric)
                    do {
                        if let due = try await counter.service(of: series, isFed: kept.contains(series)) {
                            found.all.append(due)
                        }
                    } catch {
                        found.isWhole = false
                    }
                }
            }
        }
        found.all.sort { ($0.leeway, $0.series) < ($1.leeway, $1.series) }
        found.tallies = counter.tallies
        return found
    }
}
