import Core
import Logging
import Synchronization

/// Ends a node whose name another process has, or whose flock runs a release that it cannot work with.
package struct MembershipConflict: Error, CustomStringConvertible {
    package let description: String

    package init(description: String) {
        self.description = description
    }
}

/// Says why this node cannot be a member, and what to do.
extension Flock {
    func nameObstacle(at address: MemberAddress) {
        let text =
            """
            the seed \(address) has another cluster key; give all nodes the same --cluster-key (to rotate, first \
            list the new key after the old one)
            """
        obstacle.withLock { $0 = text }
        logger.error("\(text). This node will not become ready until it joins.", metadata: ["address": "\(address)"])
    }

    func nameStranger(_ flock: UInt64, at address: MemberAddress) {
        let theirs = String(flock, radix: 16)
        let isSeed = !view.present.contains { $0.id.address == address }
        let advice =
            isSeed
            ? "Do both nodes use the same --store? A node joins only the flock of its own store."
            : "A node of another flock has this node's address in its --join."
        logger.error(
            "\(address) belongs to another flock (store \(theirs)…): this node will not join it. \(advice)",
            metadata: ["address": "\(address)", "flock": "\(theirs)"])
    }

    /// Fails this node, because two processes with one name would take each other's slots.
    func giveWay(to other: MemberID) {
        let advice =
            other.address == settings.me.address
            ? "This machine's clock went back. Start the node again."
            : "Each node needs a name of its own: give this one another --name."
        fail("a newer process at \(other.address) is also named \(other.name). \(advice)")
    }

    func stayOut(for other: MemberID) {
        fail(
            """
            a running node at \(other.address) is already named \(other.name). Each node needs a name of its own: give \
            this one another --name (STARLING_NAME)
            """)
    }
}
