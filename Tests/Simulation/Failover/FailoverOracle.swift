import Ports
import Telemetry
import Upkeep

/// Compares what devices and people did with what the store holds in the end, and with what the nodes have told.
struct FailoverOracle {
    private struct Deletion {
        let erasure: Erasure
        let numbers: Set<Int>
        let isConfirmed: Bool
    }

    private var accepted: Set<SteppingStore.Entry> = []
    private var deletions: [Deletion] = []
    private var settings: [Instant] = []
    private var told: Set<StepBack> = []
    private var alarms: Set<Instant> = []
    private var exposed: Set<Int> = []

    mutating func accept(_ entries: [SteppingStore.Entry]) { accepted.formUnion(entries) }
    mutating func note(settingAt time: Instant) { settings.append(time) }

    mutating func hear(_ step: StepBack, isAlarm: Bool) {
        told.insert(step)
        if isAlarm { alarms.insert(step.noticed) }
    }

    mutating func note(_ erasure: Erasure, of numbers: [Int], isConfirmed: Bool) {
        deletions.append(Deletion(erasure: erasure, numbers: Set(numbers), isConfirmed: isConfirmed))
    }

    /// A repeated deletion also takes a reading that was sent again and reached the store before the repetition.
    /// - Parameter known: the erasures that the committing node had to repeat first. They must take nothing.
    mutating func commit(_ entries: [SteppingStore.Entry], _ store: SteppingStore, knowing known: Set<Erasure.ID>) {
        for one in deletions
        where one.isConfirmed && store.tables.erasures[one.erasure.id]?.isFinished != true
            && !known.contains(one.erasure.id)
        {
            let later = entries.filter { $0.receivedAt > one.erasure.time }
            exposed.formUnion(one.numbers.intersection(later.map(\.number)))
        }
    }

    func judge(_ store: SteppingStore, hasRoom: Bool) -> FailoverWorld.Report {
        var report = FailoverWorld.Report()
        let tables = store.tables
        (report.stepsCount, report.lostCount) = (store.stepsCount, accepted.subtracting(tables.passed).count)
        let counted = tables.marks.values.reduce(0) { $0 + Int($1.lost) }
        if counted != report.lostCount {
            report.problems.append("\(report.lostCount) are lost, and \(counted) counted")
        }
        if hasRoom, report.lostCount > 0 { report.problems.append("readings are lost although the logs had room") }
        if counted > 0, !told.contains(where: { $0.lost > 0 }) { report.problems.append("a loss is untold") }
        if store.stepsCount == 0, !told.isEmpty { report.problems.append("a step is told that never was") }
        if store.stepsCount == 1, alarms.count > 1 { report.problems.append("one step has raised several alarms") }
        for (number, entries) in Dictionary(grouping: accepted, by: \.number).sorted(by: { $0.key < $1.key }) {
            let own = deletions.filter { $0.numbers.contains(number) }
            let tried = own.map(\.erasure.time).max() ?? .epoch
            let deleted = own.filter(\.isConfirmed).map(\.erasure.time).max() ?? .epoch
            if tables.readings.rows[number] != nil {
                if entries.allSatisfy({ $0.receivedAt <= deleted }) { report.problems.append("\(number) came back") }
            } else if let last = entries.filter(tables.passed.contains).map(\.receivedAt).max(), last > tried {
                if exposed.contains(number), told.contains(where: { $0.hasRepeatedDeletions && last <= $0.to }) {
                    report.deletedAgainCount += 1
                } else {
                    report.problems.append("\(number) has vanished")
                }
            }
        }
        for time in settings
        where !tables.settings.contains(time) && !told.contains(where: { $0.from <= time && time <= $0.to }) {
            report.problems.append("the setting of \(time) is gone, and in no span that was told")
        }
        return report
    }
}
