import Foundation
import Telemetry

/// Finds out whether this node would get answers on a link. It has a connection of its own, and keeps no value.
enum LinkTrial {
    /// No further unit is asked after this many microseconds.
    private static let timeMax: Int64 = 10_000_000

    static func works(_ link: Link) async -> Bool {
        let (outcome, input) = AsyncStream.makeStream(of: Bool.self)
        Thread.detachNewThread {
            input.yield(works(link, through: SystemChannel(link)))
            input.finish()
        }
        return await outcome.contains(true)
    }

    /// It blocks. Chance picks the requests, so that no dead unit or ignored address fails every trial.
    static func works(_ link: Link, through channel: any Channel) -> Bool {
        defer { channel.hangUp() }
        var bare = link
        bare.units = []
        let (wire, start) = (Wire(bare, through: channel), channel.now)
        for unit in link.units.shuffled() where !wire.hasHeard && channel.now.microseconds(since: start) < timeMax {
            guard let value = unit.values.randomElement() else { continue }
            if case .unconnected = wire.ask(Request(unit: unit.id, table: value.register.table, span: value.span)) {
                break
            }
        }
        return wire.hasHeard
    }
}
