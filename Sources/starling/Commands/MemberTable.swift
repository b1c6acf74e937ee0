import Foundation
import Telemetry

/// The member list of `GET /cluster`, formatted for the terminal.
struct MemberTable: Decodable {
    struct Member: Decodable {
        let name: String
        let address: String
        let http: String
        let status: String
        let incarnation: UInt64
        let ringShare: Double
        let devices: Int
        let version: String
        let since: String

        enum CodingKeys: String, CodingKey {
            case name, address, http, status, incarnation, devices, version, since
            case ringShare = "ring_share"
        }
    }

    struct Ledger: Decodable {
        let orphaned: UInt64
    }

    let node: String
    let members: [Member]
    let ledger: Ledger?

    /// Says where the readings are that no running node holds.
    var orphans: ShownText? {
        guard let count = ledger?.orphaned, count > 0 else { return nil }
        return """
            At least \(count) accepted readings wait in the data folder of a node that does not run. Start that node again, \
            or run 'starling drain' on its folder.
            """
    }

    /// Names of members that are suspect or dead.
    var failing: [ShownText] {
        members.filter { $0.status == "suspect" || $0.status == "dead" }.map { "\($0.name) (\($0.status))" }
    }

    var text: ShownText {
        let header = ["NAME", "STATUS", "ADDRESS", "HTTP", "RING", "DEVICES", "VERSION", "INCARNATION", "SINCE"]
        let rows = members.map { member in
            [
                member.name + (member.name == node ? " *" : ""), member.status, member.address, member.http,
                Self.percent(member.ringShare), "\(member.devices)", member.version, "\(member.incarnation)",
                member.since,
            ]
        }
        return FittedTable.text(header, rows)
    }

    private static func percent(_ share: Double) -> String {
        guard share.isFinite, (0...1).contains(share) else { return "?" }
        return "\(Int((share * 1000).rounded()) / 10).\(Int((share * 1000).rounded()) % 10) %"
    }
}
