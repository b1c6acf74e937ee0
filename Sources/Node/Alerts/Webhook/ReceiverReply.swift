package import Ports

/// The outcome of one attempt, with the receiver's own words.
package struct ReceiverReply: Sendable {
    package let answer: PostAnswer
    /// The beginning of the response body, or the mail server's last line.
    package let text: String

    static let textBytesMax = 500

    init(_ answer: PostAnswer, text: String = "") {
        self.answer = answer
        self.text = text
    }
}
