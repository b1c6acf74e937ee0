/// The text of the file that `starling setup` adds to mosquitto's settings. A change keeps all lines that it does not concern.
struct MosquittoSettings: Equatable {
    static let port = 1_883
    /// Each save writes the whole database anew, even an unchanged one. Counting changes would make a backlog's cost quadratic.
    static let saveSeconds = 300

    /// What lets the broker keep messages while no node reads them. The manual advises the same lines.
    static let queueing =
        ["persistence true"] + timedSaves + ["max_queued_messages 100000", "queue_qos0_messages true", oneQoS]
    private static let timedSaves = ["autosave_on_changes false", "autosave_interval \(saveSeconds)"]
    /// Of a long queue with both QoS 0 and 1, mosquitto 2.0 withholds the later messages with QoS 1 until the next connection.
    private static let oneQoS = "upgrade_outgoing_qos true"
    private static let openListener = "listener \(port)"
    private static let localListener = openListener + " 127.0.0.1"

    private var lines: [String]

    init(text: String) {
        lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map(String.init)
        if lines.last == "" { lines.removeLast() }
    }

    init(passwordFile: String, isNetworked: Bool) {
        lines =
            [
                "# Written by 'starling setup'.", isNetworked ? Self.openListener : Self.localListener,
                "allow_anonymous false", "password_file \(passwordFile)",
                "# The broker keeps the messages while no node reads them.",
            ] + Self.queueing
    }

    var text: String { lines.joined(separator: "\n") + "\n" }

    /// Whether no other machine can connect.
    var isLocal: Bool {
        lines.map(Self.words).filter { $0.first == "listener" }.allSatisfy { words in
            words.count > 2 && (words[2].hasPrefix("127.") || ["localhost", "::1"].contains(words[2]))
        }
    }

    /// With a listener on all addresses; nil if somebody has changed the listener, or lets clients in without a password.
    var opened: Self? {
        guard let index = index(of: Self.localListener), self.index(of: "allow_anonymous true") == nil else {
            return nil
        }
        var new = self
        new.lines[index] = Self.openListener
        return new
    }

    /// With today's settings in place of those of Starling 0.3. What an administrator chooses afterwards stays.
    var upgraded: Self {
        var new = self
        let isOld = !lines.contains { Self.words($0).first == Self.words(Self.oneQoS).first }
        if index(of: "autosave_on_changes true") != nil, isOld || index(of: "autosave_interval 100") != nil {
            for line in Self.timedSaves { new.set(line) }
        }
        if isOld { new.set(Self.oneQoS) }
        return new
    }

    /// Of an option's lines, the last one counts.
    private mutating func set(_ line: String) {
        guard let index = lines.lastIndex(where: { Self.words($0).first == Self.words(line).first }) else {
            return lines.append(line)
        }
        lines[index] = line
    }

    private func index(of line: String) -> Int? { lines.firstIndex { Self.words($0) == Self.words(line) } }

    private static func words(_ line: String) -> [Substring] { line.split(whereSeparator: \.isWhitespace) }
}
