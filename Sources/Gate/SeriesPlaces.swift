import Ports
import Telemetry

/// The places under the limit of series that one body holds for its new series.
///
/// A large body borrows places for a group of series, and then looks them up together. That takes one lock, and their
/// waits for memory overlap.
struct SeriesPlaces {
    private var new: [SeriesKey] = []
    private var askedCount = 0
    private var hasLoan = false
    /// The series that have got the places of the loan.
    private var borrowed: [SeriesKey] = []

    /// It counts the series of a loan only after `repay`.
    var hasNew: Bool { !new.isEmpty }

    /// - Returns: false if the series is new and there is no room.
    mutating func take(for series: Series, from admission: AdmissionControl) -> Bool {
        askedCount += 1
        if askedCount.isMultiple(of: SeriesRoster.loan) {
            repay(admission)
            hasLoan = admission.lend()
        }
        if hasLoan {
            borrowed.append(series.key)
            return true
        }
        let room = admission.room(for: series)
        if room == .new { new.append(series.key) }
        return room != .none
    }

    mutating func repay(_ admission: AdmissionControl) {
        guard exchange(&hasLoan, with: false) else { return }
        new += admission.repay(takenBy: borrowed)
        borrowed.removeAll(keepingCapacity: true)
    }

    mutating func release(_ admission: AdmissionControl) {
        repay(admission)
        if hasNew { admission.release(exchange(&new, with: [])) }
    }
}
