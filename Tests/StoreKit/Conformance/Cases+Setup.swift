import Ports
import Testing

extension ConformanceCase {
    static let setup: [ConformanceCase] = [
        .init("the set-up is replaced only from its newest revision") { store throws in
            let (first, second) = (
                StoredSetup(revision: 5, document: "{}"), StoredSetup(revision: 9, document: #"{"ü":"'"}"#)
            )
            #expect(try await store.setup(known: first) == nil)
            #expect(try await store.replace(setup: nil, with: first, reason: nil))
            for stale in [nil, 4] as [Int64?] {
                #expect(try await !store.replace(setup: stale, with: second, reason: "lost the race"))
            }
            #expect(try await store.setup(known: nil) == first)
            #expect(try await store.replace(setup: 5, with: second, reason: "Anna: made a key"))
            for known in [nil, first, second] { #expect(try await store.setup(known: known) == second) }
            #expect(try await store.audit(limit: 9).map(\.reason) == ["Anna: made a key"])
        }
    ]
}
