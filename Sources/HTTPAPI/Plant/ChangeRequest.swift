import HTTPServer
import HTTPTypes
import NIOCore
import Plant
import Ports
import Synchronization
import Telemetry

/// Wraps every request that changes the plant: it checks the rights for each edit, and stops a dry run before the store.
final class ChangeRequest: Sendable {
    private let handlers: Handlers
    private let call: Call
    private let isDryRun: Bool
    private let isReviewed = Mutex(false)

    init(_ call: Call, _ handlers: Handlers) throws(Problem) {
        (self.call, self.handlers, isDryRun) = (call, handlers, try call.query().flag("dry_run"))
    }

    func answer(with handler: RouteRow.Handler, _ effect: RouteRow.Effect) async throws -> Answer {
        var answer = Answer(.noContent)
        do {
            answer = try await PlantReview.$current.withValue({ try await self.review(&$0) }) {
                try await handler(handlers)(call)
            }
        } catch {
            // A route of the set-up may look for what a dry run has not made.
            guard isDryRun, effect == .setup, isReviewed.withLock({ $0 }) else { throw problem(of: error) }
        }
        guard isDryRun else { return answer }
        if effect == .plant, case .buffer = answer.body { return answer }
        return handlers.secret { _ in }
    }

    private func review(_ draft: inout PlantDraft) async throws {
        if let view = handlers.node as? PlaceView, !draft.isVouchedFor, !view.ownsWithdrawal(draft),
            !draft.ownEdits.allSatisfy({ view.owns($0, draft.before) })
        {
            throw Problem.otherPlaces
        }
        draft.isDryRun = isDryRun
        isReviewed.withLock { $0 = true }
    }

    private func problem(of error: any Error) -> any Error {
        switch error {
        case PlantRefusal.unknown(let detail): Problem.notFound(detail)
        case PlantRefusal.conflict(let detail): Problem(kind: .conflict, detail: detail)
        case let error as StoreError: handlers.problem(of: error)
        default: error
        }
    }
}

extension PlaceView {
    /// Whether a change takes back a replacement in these places, and so may send its new sensor back out of them.
    fileprivate func ownsWithdrawal(_ draft: PlantDraft) -> Bool {
        draft.withdrawnFitting.map { has($0.old) && (has($0.new) || !$0.hasBegun) } ?? false
    }

    /// Whether a setting concerns only these places, both before and after its edit.
    func owns(_ edit: PlantChange.Edit, _ plant: PlantState) -> Bool {
        let (key, places) = (edit.key, plant.names.places)
        return [edit.old, edit.new].allSatisfy { value in
            switch key.kind {
            case NameEntry.kind:
                NameEntry(key, value).map { has(places[$0.device]) && allows($0.field, $0.value) } ?? false
            case AlarmLimit.kind: AlarmLimit(key, value).map { has($0.home(in: plant.names)) } ?? true
            case FittingRecord.kind:
                FittingRecord(key, value).map { has(places[$0.fitting.old]) || has(places[$0.fitting.new]) } ?? false
            case Work.kind: Work(key, value).map { owns($0.entry) } ?? true
            case MovedPlace.kind:
                MovedPlace(key, edit.new).map { has(Place($0.path)) && has(Place($0.formerPath)) } ?? false
            default: false
            }
        }
    }
}
