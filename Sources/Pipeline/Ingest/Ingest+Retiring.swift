import Core
import Logging
import Telemetry
import Upkeep

/// Retires a log's id and logs the reason.
extension Ingest {
    nonisolated func retire(_ old: LogID, _ reason: IngestCore.RetireReason) async {
        var random = SystemRandomNumberGenerator()
        let new = LogID(using: &random)
        do throws(LogError) {
            let start = await core.retainsFrom
            await watch?.willRetire(from: start)
            try await log.retire(newID: new, from: start)
            let own = "\(reason.finding) This node stores its log's readings under a new log id"
            let copied =
                "The checkpoint does not fit the copy of a peer's log, so this node stores it under a new log id"
            let isOwn = copying.takeover == nil
            logger.warning(
                "\(isOwn ? own : copied); readings that the store already has count as duplicates. \(isOwn ? reason.advice : "")",
                metadata: ["reason": "\(reason.rawValue)", "old": "\(old)", "new": "\(new)"])
            await retirementWent(nil)
            await step(.retired(log.found))
        } catch {
            switch error.code {
            case .diskFull, .busy:
                await retirementWent("\(reason.finding) The log cannot get a new id yet: \(error)")
                await step(.retireFailed(error.code == .busy ? .busy("\(error)") : .diskFull("\(error)")))
            default:
                logger.critical(
                    "\(reason.finding) The log cannot get a new id; this node refuses readings until it is restarted.",
                    metadata: ["reason": "\(error)"])
                await step(.logFailed("\(error)"))
            }
        }
    }

    /// Logs once that there is no room to copy the log, however many retries follow.
    private func retirementWent(_ problem: String?) {
        if let problem, !isRetirementStuck {
            logger.error("\(problem) This node keeps retrying and refuses readings meanwhile.")
        }
        isRetirementStuck = problem != nil
    }
}

extension IngestCore.RetireReason {
    /// A description of the inconsistency.
    fileprivate var finding: String {
        switch self {
        case .rowMissing: "The store does not know this node's log, though parts of it were stored."
        case .rowMovedBack: "The store's checkpoint for this node's log has moved backwards."
        case .rowBeyondLog: "The store's checkpoint is beyond the end of this node's log."
        case .claimedByAnother: "Another process is writing with this node's log id."
        case .rowMisplaced: "The store's checkpoint for this node's log points into the middle of a record."
        case .gap: "The log lacks readings that another copy of it may hold."
        }
    }

    /// Likely causes for the operator to check.
    fileprivate var advice: String {
        switch self {
        case .rowMissing, .rowMovedBack:
            """
            Was the store emptied, or restored from a backup? Every node stores the readings in its log again; \
            lost readings that no log holds cannot be recovered.
            """
        case .rowBeyondLog:
            """
            After a power cut this is harmless: a peer has stored readings that this node had not synced yet. Otherwise, \
            was the data folder restored from a backup, or did the disk lose what it had synced? Check the disk.
            """
        case .claimedByAnother:
            """
            After a step back of the store this is harmless. \
            Was the data folder copied, or does a second machine use it? Each node needs a folder of its own: stop \
            one of the two, or let both continue under different names.
            """
        case .rowMisplaced:
            "Was the store's checkpoints table changed by hand? Only nodes may write to it."
        case .gap: "The ledger counts them as damaged, even if the other copy gets them stored. Check the disk."
        }
    }
}
