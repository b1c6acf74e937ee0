import Foundation
import Testing

@testable import starling

@Suite struct StatusCheckTests {
    private func alarms(_ states: String...) -> StatusCheck {
        StatusCheck(alarms: states.map { .init(state: $0, device_id: "t3", device_name: "Tank", cause: "limit") })
    }

    @Test func anAlarmCountsUntilItIsOverOrShelved() {
        #expect(alarms().isWell && alarms("shelved", "unseen").isWell && !alarms("acknowledged").isWell)
        #expect(alarms("open", "open", "unseen").text.hasPrefix("2 open, 1 unseen (Tank)"))
    }

    @Test func protectionIsUnknownIfTheReceiversAre() throws {
        let unheard = StatusCheck.Protection(gaps: [
            .init(what: "nobody", device_id: "t3", device_name: nil, limit: nil, fault: true)
        ])
        let phone = ReceiverText(name: "phone", form: "ntfy", state: "ok", waiting: 0, last_error: nil)
        #expect(try StatusCheck(unheard, .success([])).isWell)
        #expect(try !StatusCheck(unheard, .success([phone])).isWell)
        #expect(throws: Failure.self) { try StatusCheck(unheard, .failure(Failure("status 503"))) }
    }

    @Test func troublesAreNamed() throws {
        #expect(!StatusCheck(.init(kind: "postgres", reachable: false, trouble: nil)).isWell)
        let full = StatusCheck(.init(kind: "sqlite", reachable: true, trouble: ["the disk is full"]))
        #expect(!full.isWell && full.text.contains("the disk is full"))
        let phone = StatusCheck(receivers: [
            .init(name: "phone", form: "ntfy", state: "failing", waiting: 2, last_error: "status 403")
        ])
        #expect(!phone.isWell && phone.text.contains("phone fails: status 403"))
        let members = ["alive", "dead", "left"].map { status in
            MemberTable.Member(
                name: "n-\(status)", address: "", http: "", status: status, incarnation: 1, ringShare: 0, devices: 0,
                version: "", since: "")
        }
        let flock = StatusCheck(MemberTable(node: "n-alive", members: members, ledger: nil))
        #expect(!flock.isWell && flock.text.hasPrefix("1 alive, but not n-dead (dead);"))
    }
}
