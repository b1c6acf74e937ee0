import Foundation
package import Telemetry

extension AlertMessage {
    /// The message as plain-text mail (RFC 5322). Subject and body are encoded, so no name can add a header.
    ///
    /// A retry has the same `Message-ID`, and all mails of an alarm refer to one id, which puts them in one thread.
    /// - Parameter delivery: The id that tells this message from the alarm's others.
    package func mail(from sender: Mailbox, to recipient: Mailbox, delivery: String, at now: Instant) -> [UInt8] {
        var hash = FNV1a()
        for part in [delivery, recipient.text] { hash.combine(part.utf8) }
        let text =
            (news.split(separator: "\n").map(String.init) + ["", details] + linkLines).joined(separator: "\r\n")
            + "\r\n"
        let lines = [
            "From: Starling <\(sender.text)>",
            "To: <\(recipient.text)>",
            "Subject: " + Self.headerText(title),
            "Date: " + Self.date(now),
            "Message-ID: <\(hash.text).\(digest)@\(sender.domain)>",
            "References: <\(digest)@\(sender.domain)>",
            "Auto-Submitted: auto-generated",
            "MIME-Version: 1.0",
        ]
        var content = Self.part(text, type: "text/plain")
        if case let files = attachments, !files.isEmpty {
            // No line of base64 has a hyphen.
            let parts =
                [content]
                + files.map {
                    [#"Content-Disposition: attachment; filename="\#($0.name)""#] + Self.part($0.text, type: $0.type)
                }
            content =
                ["Content-Type: multipart/mixed; boundary=part", ""] + parts.flatMap { ["--part"] + $0 } + ["--part--"]
        }
        return Array((lines + content + [""]).joined(separator: "\r\n").utf8)
    }

    private static func part(_ text: String, type: String) -> [String] {
        [
            "Content-Type: \(type); charset=utf-8", "Content-Transfer-Encoding: base64", "",
            Data(text.utf8).base64EncodedString(options: .lineLength76Characters),
        ]
    }

    /// RFC 2047: a line with encoded words has at most 76 characters, and each word holds whole characters.
    private static func headerText(_ text: String) -> String {
        let (plainMax, wordBytesMax) = (69, 39)
        if text.utf8.count <= plainMax, text.allSatisfy(\.isASCII), !text.contains("=?") { return text }
        var words = [Data()]
        for scalar in text.unicodeScalars {
            if words[words.count - 1].count + UTF8.width(scalar) > wordBytesMax { words.append(Data()) }
            words[words.count - 1].append(contentsOf: scalar.utf8)
        }
        return words.map { "=?utf-8?B?\($0.base64EncodedString())?=" }.joined(separator: "\r\n ")
    }

    /// `22 Nov 2026 15:04:05 +0000`.
    private static func date(_ time: Instant) -> String {
        let months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]
        let parts = time.description.split { "-T.".contains($0) }
        guard parts.count >= 4, let month = Int(parts[1]), months.indices.contains(month - 1) else { return "\(time)" }
        return "\(parts[2]) \(months[month - 1]) \(parts[0]) \(parts[3]) +0000"
    }
}
