import NIOCore

extension HTTPLimits {
    static let bodyMax = TimeAmount.seconds(Int64(bodySecondsMax))
    static let busyPause = TimeAmount.milliseconds(busyPauseMilliseconds)
    static let wrongKeyPause = TimeAmount.milliseconds(wrongKeyPauseMilliseconds)
    static let discardMax = TimeAmount.seconds(Int64(discardSecondsMax))
    static let strangerMax = TimeAmount.seconds(Int64(strangerSecondsMax))
}
