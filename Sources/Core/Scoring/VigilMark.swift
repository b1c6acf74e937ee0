import Telemetry

/// What the next owner needs of a `Vigil`. Each is saved as a breach of a limit with this name, which no real limit can have.
enum VigilMark: String, CaseIterable {
    case gap = "/gap"
    case missed = "/missed"
    case beforeStep = "/before"
    case own = "/own"
    case step = "/step"
    case tie = "/tie"
    case struck = "/struck"
    case lead = "/lead"
    /// Only 0.3 writes it.
    case floor = "/floor"

    /// The breaches of a state, and its marks. Those that matter least come last, because the number is limited.
    static func limits(of state: SeriesState) -> LimitWatch {
        guard let vigil = state.vigil else { return state.limits }
        var marks: [(Self, Instant?)] = [
            (.step, state.isBehindStep ? vigil.timeBeforeStep : nil), (.tie, vigil.isTied ? .epoch : nil),
            (.own, vigil.hasOutlivedEnd ? .epoch : nil),
            (.struck, vigil.struckAt.flatMap { $0 == state.time ? .epoch : nil }),
        ]
        for span in vigil.rechecks.reversed() {
            let mark: Self = span.isBeforeStep ? .beforeStep : span.missedThrough == nil ? .gap : .missed
            marks.append((mark, min(span.from, span.limits.waitingSince ?? .distantFuture)))
        }
        marks.append((.lead, vigil.clockLead.mark))
        return state.limits.adding(
            marks.compactMap { mark, time in time.map { LimitWatch.Run(limit: mark.rawValue, since: $0) } })
    }

    /// Moves the marks from the breaches of a decoded state into its vigil.
    static func restore(_ saved: SavedState, in state: inout SeriesState) {
        if let lateFaults = saved.lateFaults { state.keepVigil { $0.lateFaults = lateFaults } }
        if let spans = saved.uploads { state.keepVigil { $0.review = UploadReview(spans) } }
        guard state.limits.isBreached, let time = state.time else { return }
        for run in state.limits.remove(allCases.map(\.rawValue)) {
            let mark = Self(rawValue: run.limit)
            switch mark {
            case .step: state.keepVigil { $0.timeBeforeStep = run.since }
            case .tie: state.keepVigil { $0.isTied = true }
            case .struck: state.keepVigil { $0.struckAt = time }
            case .lead: state.keepVigil { $0.clockLead = ClockLead(mark: run.since) }
            case .own: state.keepVigil { $0.hasOutlivedEnd = true }
            case .beforeStep: state.suspect(beforeStepFrom: run.since, state.limits.told, firstSeen: time)
            case .gap, .missed:
                state.suspect(from: run.since, through: time, isMissed: mark == .missed)
            case .floor, nil: break
            }
        }
    }
}
