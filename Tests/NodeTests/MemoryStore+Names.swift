import Ports

extension MemoryStore {
    func nameStamp() async throws(StoreError) -> NameStamp {
        let entries = try access { $0.names }
        let all = NameCatalogue().applying(entries, reaching: NameStamp(revision: 0, digest: 0))
        return NameStamp(revision: Int64(entries.count), digest: all.digest)
    }

    func names(after revision: Int64) async throws(StoreError) -> [NameEntry] {
        try access { Array($0.names.dropFirst(Int(revision))) }
    }

    func rename(_ change: NameChange) async throws(StoreError) -> NameChange.Outcome {
        try access { content in
            let plan = change.plan(over: content.names.reversed())
            if !change.isDryRun { content.names += plan.entries }
            return plan.outcome
        }
    }
}
