import HTTPServer
import HTTPTypes
import NIOCore
import Plant
import Ports
import Synchronization
import Telemetry

/// Wraps every request that changes the plant. It checks the rights for each edit, says what is left unguarded, and stops a
/// dry run before the store.
final class ChangeRequest: Sendable {
    private let handlers: Handlers
    private let call: Call
    private let isDryRun: Bool
    private let acceptsLosses: Bool
    /// From when the change holds and why, if it is dated back.
    private let dating: (since: Instant, reason: String)?
    /// Nil until the review.
    private let report = Mutex<LossReport?>(nil)

    init(_ call: Call, _ handlers: Handlers) throws(Problem) {
        let query = try call.query()
        (self.call, self.handlers) = (call, handlers)
        (isDryRun, acceptsLosses) = (try query.flag("dry_run"), try query.flag("accept_losses"))
        dating = try query.instant("since").map { ($0, query.text("reason") ?? "") }
        guard let (since, reason) = dating else { return }
        guard .epoch <= since, since < handlers.node.receiptTime() else {
            throw .badParameter("since", "must be in the past")
        }
        if let fault = reason.allSatisfy(\.isWhitespace)
            ? "must say why the change is dated back" : NameField.name.fault(of: reason)
        {
            throw .badParameter("reason", fault)
        }
    }

    func answer(with handler: RouteRow.Handler, _ effect: RouteRow.Effect) async throws -> Answer {
        var answer = Answer(.noContent)
        do {
            if effect == .deletion || effect == .retirement {
                answer = try await removeDevice(with: handler, effect)
            } else {
                answer = try await PlantReview.$current.withValue({ try await self.review(&$0) }) {
                    try await handler(handlers)(call)
                }
            }
        } catch {
            // A route of the set-up may look for what a dry run has not made.
            guard isDryRun, effect == .setup, report.withLock({ $0 != nil }) else { throw problem(of: error) }
        }
        let report = report.withLock { $0 } ?? LossReport()
        if !isDryRun, !report.losses.isEmpty {
            // The edit stands if this fails, and an alarm then asks for the consent again.
            _ = try? await handlers.plant.change(by: nil) { $0.settle(report.losses, areAccepted: acceptsLosses) }
        }
        switch answer.body {
        case .buffer where isDryRun && effect == .plant: answer = Answer(headers: answer.headers, body: answer.body)
        case _ where isDryRun, .empty where prefersBody: answer = handlers.secret { _ in }
        default: break
        }
        report.add(to: &answer, for: handlers.node as? PlaceView)
        return answer
    }

    /// RFC 7240.
    private var prefersBody: Bool {
        HTTPField.Name("Prefer").flatMap { call.headers[$0] }?.contains("return=representation") ?? false
    }

    private func removeDevice(with handler: RouteRow.Handler, _ effect: RouteRow.Effect) async throws -> Answer {
        let (device, node) = (try Handlers.device(of: call), handlers.node)
        let found = await LossReport(without: device, handlers)
        report.withLock { $0 = found }
        guard isDryRun else { return try await handler(handlers)(call) }
        var query = LatestQuery()
        query.device = device
        let (row, heard) = (try await node.fleet.device(device), await node.readings.latest(query).devices)
        guard row != nil || (effect == .deletion && !(heard.isEmpty && node.names[device].isEmpty)) else {
            throw Handlers.unknownDevice
        }
        guard effect == .deletion || heard.allSatisfy(\.isSilent) else { throw Handlers.stillHeard }
        return Answer(.noContent)
    }

    private func review(_ draft: inout PlantDraft) async throws {
        if let view = handlers.node as? PlaceView, !draft.isVouchedFor, !view.ownsWithdrawal(draft),
            !draft.ownEdits.allSatisfy({ view.owns($0, draft.before) })
        {
            throw Problem.otherPlaces
        }
        // An earlier time may lie in the log of another place. An undo has the date of its change.
        if handlers.node is PlaceView, dating != nil || (draft.undoes != nil && draft.since < draft.time) {
            throw Problem.otherPlaces
        }
        if let dating {
            guard
                draft.ownEdits.allSatisfy({
                    [NameEntry.kind, AlarmLimit.kind, FittingRecord.kind].contains($0.key.kind)
                }),
                draft.enteredFittings.isEmpty
            else { throw Problem.badParameter("since", "dates only limits, and the settings of devices and metrics") }
            (draft.since, draft.reason) = dating
        }
        draft.isDryRun = isDryRun
        let found = await LossReport(of: draft, handlers)
        report.withLock { $0 = found }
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
            case AlarmLimit.kind: AlarmLimit(key, value).map { owns($0, in: plant.names) } ?? true
            case FittingRecord.kind:
                FittingRecord(key, value).map { has(places[$0.fitting.old]) || has(places[$0.fitting.new]) } ?? false
            case PlaceCalendar.kind, Rota.kind: value["place"].map { has(Place($0)) } ?? true
            case Work.kind: Work(key, value).map { owns($0.entry) } ?? true
            case MovedPlace.kind:
                MovedPlace(key, edit.new).map { has(Place($0.path)) && has(Place($0.formerPath)) } ?? false
            default: false
            }
        }
    }
}
