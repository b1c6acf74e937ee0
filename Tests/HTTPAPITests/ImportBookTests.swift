import Ports
import Testing

@testable import HTTPAPI

@Suite struct ImportBookTests {
    @Test func anImportWaitsForWhatAnyLogHeldAtItsStart() {
        func waits(_ ledger: FlockLedger) -> Bool { ImportBook.reasonToWait(ledger, waited: 10) != nil }
        var busy = Ledger()
        busy.pending = 5
        #expect(waits(FlockLedger(sum: busy, missing: [], backlog: 11)))
        #expect(!waits(FlockLedger(sum: busy, missing: [], backlog: 9)))
        #expect(waits(FlockLedger(sum: Ledger(), missing: ["n1"])))
        #expect(waits(FlockLedger(sum: Ledger(), missing: [], gone: busy)))
        busy.orphaned = 5
        let stranded = FlockLedger(sum: busy, missing: [], gone: busy)
        #expect(!waits(stranded) && ImportBook.warning(stranded) != nil)
    }
}
