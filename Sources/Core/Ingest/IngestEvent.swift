package import Ports
package import Telemetry

extension IngestCore {
    /// Inputs from the driver. All except `started`, `offered`, `written`, `ring`, `keepers`, `asked`, `drain` and `tick`
    /// complete an effect.
    package enum Event: Hashable, Sendable {
        /// The log is open.
        case started(OpenLog)
        /// Client batches arrived and await a response.
        case offered([Offer])
        /// The records of that append are in the log and are being synced. A failure now closes the log.
        case written(AppendNumber)
        /// The records of that append are in the log; if it had readings, they are synced.
        case appended(AppendNumber)
        /// The append failed and left no records in the log.
        case appendFailed(AppendNumber, AppendFailure)
        /// The assignment of slots to owners changed.
        case ring(Ring)
        /// The peers that may keep a copy of the log.
        case keepers(KeeperChoice)
        /// The keeper has synced its copy up to this position. With nil, it refused or did not answer.
        case shipped(ShipmentNumber, LogPosition?)
        /// A call returned verdicts in request order. Slots that moved have none and are sent to their new owners.
        case scored(CallNumber, ScoreAnswer)
        /// A call will get no response. The owner may still have scored its readings.
        case callFailed(CallNumber, CallFailure)
        /// A transaction committed, with this resulting checkpoint.
        case committed(Checkpoint)
        /// A transaction failed, or its outcome is unknown.
        case commitFailed(CommitFailure)
        /// A dry-run write succeeded and would have added this many readings.
        case rehearsed(Int)
        /// A dry-run write failed, with a readable reason. `isAnswer` is false if the store was down, locked or full.
        case rehearsalFailed(String, isAnswer: Bool)
        /// The checkpoint as claimed, registered or read, or nil if the store has none.
        case checkpoint(Checkpoint?)
        case checkpointUnavailable
        /// A read returned records in log order, the next cursor, and whether it reached the end of the log.
        case logRead(ReadPurpose, [LogRecord], next: LogCursor, isAtEnd: Bool)
        case logReadFailed(ReadPurpose, LogID)
        /// The log's contents now have a new log ID.
        case retired(OpenLog)
        /// There was no room to retire the log. It keeps its old ID until the retry.
        case retireFailed(AppendFailure)
        /// The log could not be renamed or is closed: nothing is accepted any more.
        case logFailed(String)
        /// Somebody wants to read the store, so the `CommitHold` lets go.
        case asked
        /// Stop accepting, and store the remaining readings without waiting to fill a transaction.
        case drain
        case tick
    }

    /// Commands for the driver. `acknowledge` and `refuse` respond to clients and must run immediately. The rest may
    /// run concurrently (see `IngestCore`).
    package enum Effect: Hashable, Sendable {
        /// Append the records in order. If they include readings, sync before reporting `appended`.
        case append(AppendNumber, [LogRecord])
        case acknowledge([RequestID])
        case refuse([RequestID], AcceptError)
        case call(Owner, ScoreCall)
        case ship(ShipmentNumber, Owner, Shipment)
        case commit(StoreTransaction)
        /// Write these readings as a dry run, to test whether the store accepts them.
        case rehearse([ScoredBatch])
        /// If `from` still owns the checkpoint and has not passed `claimedReach`, make `by` its only writer. Report it.
        case claim(LogID, from: WriterID, by: WriterID)
        /// Create a claimed checkpoint if none exists, and report it. Close the checkpoint of the replaced log.
        case register(LogID, by: WriterID, replacing: LogID?)
        /// Read and report the checkpoint.
        case readCheckpoint(LogID)
        case readLog(ReadPurpose, LogID, ReadStart)
        /// Trim the log. Everything before the position is durably stored.
        case trim(LogID, LogPosition)
        /// Move the log's contents to a new log ID, because the checkpoint contradicts the log.
        case retire(LogID, RetireReason)
    }

    /// The ID and position range of a log at the time it was opened.
    package struct OpenLog: Hashable, Sendable {
        package let id: LogID
        /// The first position that may still be read.
        package let base: LogPosition
        /// One past the last assigned position.
        package let end: LogPosition
        /// The log's previous ID, if it was retired.
        package let replaces: LogID?
        /// The earlier process runs that wrote the log under this ID, oldest first.
        package let lives: [WriterRun]

        package init(
            id: LogID, base: LogPosition, end: LogPosition, replaces: LogID? = nil, lives: [WriterRun] = []
        ) {
            self.id = id
            self.base = base
            self.end = end
            self.replaces = replaces
            self.lives = lives
        }
    }

    package enum CallFailure: Hashable, Sendable {
        /// The owner is unreachable or dead, and its slots will move. Report this for every call in flight to it as
        /// soon as membership detects the loss, because those slots are blocked until then.
        case ownerLost
        /// The owner timed out or could not accept the call. The call is retried.
        case noAnswer
    }

    /// The outcome of a transaction that was not reported as committed. The strings are for display only.
    package enum CommitFailure: Hashable, Sendable {
        /// The store rejected the whole transaction.
        case refused(String)
        /// There was no response, or the response leaves the outcome open.
        case unknown(String)
        /// The checkpoint is at another position or belongs to another writer.
        case conflict
    }

    /// The reason a log needs a new ID.
    package enum RetireReason: String, Hashable, Sendable {
        /// The store does not know the log, though parts of it were stored: it was emptied, or restored from a backup.
        case rowMissing
        /// The store has stepped back to before the part of a log that a takeover holds.
        case rowMovedBack
        /// The checkpoint is past the end of the log: the disk lost records or was restored.
        case rowBeyondLog
        /// Another process, started from a copy of this data directory, writes under the same log ID.
        case claimedByAnother
        /// The checkpoint lies inside a record.
        case rowMisplaced
        /// The log lacks readings that another copy of it may have.
        case gap
    }

    package enum AppendFailure: Hashable, Sendable {
        /// The log is at its size limit. Storing readings frees space.
        case full(String)
        /// The disk is full. A later append may succeed.
        case diskFull(String)
        /// The log is overloaded, or the process is temporarily out of file descriptors or memory.
        case busy(String)
        /// The log rejects these records permanently but still accepts others.
        case refused(String)
        /// The disk failed. The log is closed for good.
        case failed(String)
    }

    /// Why the log is read: replay finds unscored readings at startup, backfill reloads evicted entries, and copy
    /// lets a keeper catch up.
    package enum ReadPurpose: Hashable, Sendable { case replay, backfill, copy }

    package enum ReadStart: Hashable, Sendable {
        case position(LogPosition)
        case cursor(LogCursor)
    }

    package struct RequestID: Hashable, Sendable {
        package let number: UInt64

        package init(_ number: UInt64) {
            self.number = number
        }
    }

    package struct ShipmentNumber: Hashable, Sendable {
        package let number: UInt64

        package init(_ number: UInt64) {
            self.number = number
        }
    }

    package struct AppendNumber: Hashable, Sendable {
        package let number: UInt64

        package init(_ number: UInt64) {
            self.number = number
        }
    }
}
