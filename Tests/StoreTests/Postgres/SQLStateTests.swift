import Ports
import Testing

@testable import Store

/// Classification of server errors: `refused` lets other readings proceed, and `unavailable` is retried later.
@Suite struct SQLStateTests {
    @Test(arguments: [
        "57014", "53200", "53400", "0A000", "54000", "P0001", "XX000", "XX002", "22003", "TS000", "23514", "ZZ999",
    ])
    func whatIsAboutTheseReadingsIsRefused(_ state: String) {
        #expect(SQLState(state).code == .refused)
    }

    @Test(arguments: [
        "08006", "25006", "40001", "40P01", "53100", "53300", "55006", "55P03", "57P01", "57P02", "57P03", "58030",
    ])
    func whatIsAboutTheServerIsWaitedFor(_ state: String) {
        #expect(SQLState(state).code == .unavailable)
    }

    @Test(arguments: ["28P01", "3D000", "42501", "42P01", "58P01"]) func whatAPersonMustMendIsUnusable(_ state: String)
    {
        #expect(SQLState(state).code == .unusable)
        #expect(SQLState(state).codeOfServer == .unusable)
    }

    /// An error while connecting cannot be caused by readings.
    @Test(arguments: ["57014", "53200", "XX000"]) func atTheDoorNothingIsRefused(_ state: String) {
        #expect(SQLState(state).codeOfServer == .unavailable)
    }
}
