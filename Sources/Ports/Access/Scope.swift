/// A permission granted by an API key.
package enum Scope: String, CaseIterable, Hashable, Sendable {
    /// `POST /data`, for all devices or for those that its patterns name.
    case ingest
    /// All read-only access: `/latest`, `/history`, the dashboard, `/metrics`.
    case read
    /// Operator actions on alarms, such as acknowledging and shelving. Includes `read`.
    case operate
    /// Deleting and restoring devices, pruning, muting and managing models. Includes all other scopes.
    case admin
}
