/// Words the broker's codes for the operator.
enum ReasonCode {
    static let failureMin: UInt8 = 0x80
    static let unsupportedVersion: UInt8 = 0x84

    /// Why the broker refused CONNECT, and what to do.
    static func refusal(_ answer: ConnectAnswer) -> String {
        let code = answer.code < failureMin ? ofVersion3[answer.code] ?? answer.code : answer.code
        switch code {
        case 0x86, 0x87:
            return "the broker refused the user name or password (\(text(code))): correct them"
        case 0x85:
            return "the broker refused the client id: allow ids that start with \"starling\""
        default: return "the broker refused the connection (\(text(code))): see its log"
        }
    }

    static func text(_ code: UInt8) -> String { names[code] ?? "code \(code)" }

    private static let ofVersion3: [UInt8: UInt8] = [1: 0x84, 2: 0x85, 3: 0x88, 4: 0x86, 5: 0x87]

    private static let names: [UInt8: String] = [
        0x00: "no reason given", 0x80: "no reason given", 0x81: "malformed packet", 0x82: "protocol error",
        0x83: "internal error", 0x84: "unsupported protocol version", 0x86: "bad user name or password",
        0x87: "not authorized", 0x88: "server unavailable", 0x89: "server busy", 0x8A: "banned",
        0x8B: "server shutting down", 0x8C: "bad authentication method", 0x8D: "keep-alive timeout",
        0x8E: "another client took over the session", 0x8F: "invalid topic filter", 0x90: "invalid topic",
        0x95: "packet too large", 0x96: "message rate too high", 0x97: "quota exceeded",
        0x98: "administrative action", 0x9C: "use another server", 0x9D: "server moved",
        0x9E: "shared subscriptions not supported", 0x9F: "connection rate exceeded",
        0xA2: "wildcard subscriptions not supported",
    ]
}
