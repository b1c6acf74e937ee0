import Foundation
import Harness

/// The setup of a campaign. Its faults are defined by `CampaignSchedule`.
package struct CampaignSettings: Sendable {
    /// The `starling` under test.
    package var binary: String
    /// The path of `libClockStep.so`.
    package var clockLibrary: String
    package var devicesCount = 200
    /// The time between a device's messages. Each message has two readings.
    package var intervalSeconds = 2.0
    /// Devices that send a few messages at the beginning and never again.
    package var ghostsCount = 8
    /// The parent of the campaign's folder, or nil for `$TMPDIR`.
    package var folder: String?
    package var tell: @Sendable (String) -> Void
    /// Returns true when the campaign should stop.
    package var isInterrupted: @Sendable () -> Bool = { false }

    package init(binary: String, clockLibrary: String, tell: @escaping @Sendable (String) -> Void) {
        self.binary = binary
        self.clockLibrary = clockLibrary
        self.tell = tell
    }

    /// Why campaigns cannot run on this machine, or nil if they can.
    package static let obstacle: String? = {
        if let obstacle = NetworkNamespaces.obstacle { return "NO CAMPAIGN HERE: \(obstacle)" }
        guard SmallDisk.mayMount else { return "NO CAMPAIGN HERE: it needs the right to mount a small disk" }
        guard PostgresPrograms.found != nil else { return PostgresPrograms.advice }
        guard RedisServer.program != nil else { return RedisServer.advice }
        return nil
    }()
}

/// The campaign was stopped on request.
package struct Interrupted: Error, CustomStringConvertible {
    package let description = "interrupted"
}
