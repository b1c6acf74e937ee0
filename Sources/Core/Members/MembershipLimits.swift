/// All timeouts and limits of membership. Times are in microseconds.
package struct MembershipLimits: Hashable, Sendable {
    /// The number of table parts with their own digest: 128 bytes locate the sixteenth that differs.
    package static let partsCount = 16

    // String limits in bytes. They are part of the wire format and ensure that required fields fit in a datagram.
    package static let nameBytesMax = 64
    /// Fits the longest IPv6 address (45 bytes) and a zone. Host names are resolved before use as member addresses.
    package static let hostBytesMax = 64
    /// A host name of 253 bytes, a colon and a port.
    package static let httpAddressBytesMax = 259
    package static let versionBytesMax = 64

    /// The interval between probes. Including acks, each node sends 2.44 packets a second.
    package var probeInterval: Int64 = 820_000
    /// The timeout of a direct ping, after which helpers are asked to ping indirectly.
    package var directTimeout: Int64 = 300_000
    /// The timeout of a whole probe, after which the member is suspected.
    package var probeTimeout: Int64 = 800_000
    /// How long a helper waits before sending a nack. This plus `directTimeout` must be less than `probeTimeout`.
    package var nackTimeout: Int64 = 300_000
    package var helpersMax = 3
    /// The number of ring predecessors that probe a new suspect immediately.
    package var observersMax = 5
    /// Maximum number of probes in flight. At the limit, an observer leaves a suspect to the others.
    package var probesMax = 24
    /// Maximum number of indirect pings in flight. Further requests get no reply.
    package var relaysMax = 64
    /// The worst local health score. Timeouts are multiplied by the score plus one.
    package var healthMax = 8

    /// The time to refute a suspicion with all confirmations, and with none.
    package var suspicionMin: Int64 = 1_500_000
    package var suspicionMax: Int64 = 8_000_000
    /// Confirmations needed for the minimum timeout. `MembershipCore.confirmedShare` supports at most three.
    package var confirmationsMax = 3
    /// The interval between pings of a suspect. It ignores local health, since these pings help the suspect.
    package var reminderInterval: Int64 = 300_000
    /// The same in a flock of two, where no other member pings the suspect or passes its answer on.
    package var loneReminderInterval: Int64 = 100_000
    /// A gap between ticks this long means that the process stalled, so missing acks prove nothing.
    package var standstillMin: Int64 = 450_000

    /// The interval between gossip rounds. A round without updates sends nothing.
    package var gossipInterval: Int64 = 50_000
    package var gossipFanout = 4
    /// Transmissions of a rumor per decimal digit of the member count. In a cluster of 64, one change in 300 misses a
    /// member, which pulls it when next pinged.
    package var retransmitFactor = 5
    /// Maximum message size by `Message.bytesMax`, so that it fits in a sealed datagram of 1,200 bytes.
    package var datagramMax = 1_100
    /// Maximum number of rumors piggybacked on a message.
    package var piggybackMax = 8
    /// Maximum number of rumors accepted in one message.
    package var messageRumorsMax = 16
    /// Maximum number of queued updates. On overflow the most often sent is dropped; digests repair any gaps.
    package var rumorsMax = 1_024

    /// Minimum interval between this node's pulls.
    package var pullInterval: Int64 = 100_000
    /// Maximum number of rows in response to one pull. The rest still differ and are pulled next time.
    package var pullRowsMax = 256

    /// How often one known dead member is pinged, so that partitions heal.
    package var goneProbeInterval: Int64 = 2_000_000
    /// How often all seeds are pinged while alone, and afterwards one seed that matches no known member.
    package var joinInterval: Int64 = 400_000
    package var seedProbeInterval: Int64 = 5_000_000
    /// The number of nodes that ping dead members at the full rate. Larger clusters share that load.
    package var sharersCount = 16
    package var seedsMax = 64
    package var forgetAfter: Int64 = 86_400_000_000
    package var forgetInterval: Int64 = 1_000_000
    /// Maximum replies to other clusters' nodes per interval; enough for each to get one soon.
    package var strangerAnswersMax = 16
    package var strangerAnswersInterval: Int64 = 1_000_000
    /// How long a leaving node keeps gossiping its departure.
    package var leaveLinger: Int64 = 600_000
    /// Maximum number of members that a leaving node notifies directly.
    package var leaveTellsMax = 64

    /// Maximum table size, including departed members. A full table ignores new members.
    package var membersMax = 4_096
    /// Rows with a higher revision are invalid: no member refutes that often, and it could not refute such a row.
    package var revisionsMax: UInt64 = 1 << 62

    package init() {}

    func reminder(among count: Int) -> Int64 { count > 2 ? reminderInterval : loneReminderInterval }
}
