package import Messages
import Synchronization
package import Telemetry

/// The settings that can change while a node runs. Their users read them anew each time.
package final class LiveSettings: Sendable {
    package struct Values: Sendable {
        package var language = Language.english
        /// The dashboard's address, without a slash at its end.
        package var publicURL: String?
        package var mail: MailServer?
        /// A plain webhook, or Alertmanager.
        package var heartbeat: ReceiverAddress?
        package var backupDirectory: String?

        package init() {}
    }

    private let present: Mutex<Values>

    package init(_ values: Values = Values()) { present = Mutex(values) }

    package var values: Values { present.withLock { $0 } }

    package func use(_ values: Values) { present.withLock { $0 = values } }
}
