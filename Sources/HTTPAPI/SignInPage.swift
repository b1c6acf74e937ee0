import Foundation
import NIOCore
import Platform
import Telemetry

/// The dashboard's sign-in page, where the user enters a name and a password, or an API key.
struct SignInPage: Sendable {
    /// Allows the page's own style sheet and script by their digests, and nothing else.
    let contentSecurityPolicy: String
    /// The style sheet, which the page of a link shares.
    let style: String
    private let template: String

    /// The placeholder for the message.
    private static let messageMark = "__MESSAGE__"

    /// - Returns: nil if the template lacks the message placeholder, the style sheet or the script.
    init?(_ text: String) {
        guard text.contains(Self.messageMark), let style = Self.content(of: "style", in: text),
            let script = Self.content(of: "script", in: text)
        else { return nil }
        (self.style, template) = (style, text)
        contentSecurityPolicy =
            "default-src 'none'; style-src \(Self.source(style)); script-src \(Self.source(script)); img-src data:; "
            + "form-action 'self'; base-uri 'none'; frame-ancestors 'none'"
    }

    /// The content of the first element with this tag.
    private static func content(of tag: String, in text: String) -> String? {
        guard let start = text.firstRange(of: "<\(tag)>"), let end = text.firstRange(of: "</\(tag)>"),
            start.upperBound <= end.lowerBound
        else { return nil }
        return String(text[start.upperBound..<end.lowerBound])
    }

    /// The policy's hash source for an element's content.
    static func source(_ content: String) -> String {
        "'sha256-\(Data(SHA256.hash(Array(content.utf8))).base64EncodedString())'"
    }

    /// - Parameter message: Trusted text without markup. It is not escaped.
    func page(saying message: String, in say: Language) -> ByteBuffer {
        let command = "<code>sudo starling setup</code>"
        let texts = [
            Self.messageMark: message, "__LANGUAGE__": say.rawValue, "__SIGN_IN__": say("Sign in"),
            "__NAME__": say("Name"),
            "__NAME_HINT__": say("not needed with a key"), "__KEY__": say("Password or key"),
            "__HINT__": say("An administrator invites you, or resets your password, on the Set-up page.") + " "
                + say("On the node's machine, \(command) does the same."),
        ]
        return ByteBuffer(string: texts.reduce(template) { $0.replacing($1.key, with: $1.value) })
    }
}
