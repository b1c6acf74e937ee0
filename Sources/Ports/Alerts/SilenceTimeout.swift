/// How long a device may stay unheard before it counts as silent. Times are in microseconds.
package enum SilenceTimeout {
    package static let shortest: Int64 = 60_000_000
    /// Three days. Longer pauses are not learned.
    package static let longest: Int64 = 259_200_000_000
    /// Minimum time that a device with an unknown rhythm stays listed: ten minutes.
    package static let newcomerStays: Int64 = 600_000_000

    package static func of(usualInterval: Int64) -> Int64 {
        min(max(shortest, 3 * min(max(0, usualInterval), longest)), longest)
    }
}
