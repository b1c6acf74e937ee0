import Core
import Ports
import Telemetry

/// Simulates a store that rejects some readings permanently and all readings temporarily.
extension World {
    /// The store's reply if it rejects the transaction, or nil if it accepts it.
    mutating func refusal(of call: StoreCall) -> (delivery: Delivery, time: Int64)? {
        let numbers: [Int]?
        switch call {
        case .commit(let transaction): numbers = store.rowsAdded(by: transaction)
        case .rehearse(let batches): numbers = store.rowsAdded(by: StoreTransaction(rehearsing: batches))
        default: return nil
        }
        let refusesAll = storeRefusesUntil > now && !isHealed
        let answer: Refusal.Answer
        if let numbers {
            guard let refusal = scenario.refusal, refusesAll || refusal.refuses(numbers) else { return nil }
            answer = refusal.answer
        } else {
            answer = .unknownCode
        }
        let isTimeOut = answer == .timeOut
        let time = isTimeOut ? delay(200_000, 900_000) : delay(200, 20_000)
        guard case .commit = call else { return (.event(.rehearsalFailed("\(answer)", isAnswer: !isTimeOut)), time) }
        return (.event(.commitFailed(isTimeOut ? .unknown("\(answer)") : .refused("\(answer)"))), time)
    }

    /// An injected bug: the driver assumes that the store rejects every reading that failed on its own.
    func unproven(_ batches: [ScoredBatch]) -> Delivery? {
        guard faults.contains(.asideWithoutProof) else { return nil }
        let isControl = batches.allSatisfy { $0.readings.values.allSatisfy { Truth.number(of: $0) < 0 } }
        return .event(isControl ? .rehearsed(1) : .rehearsalFailed("planted", isAnswer: true))
    }
}
