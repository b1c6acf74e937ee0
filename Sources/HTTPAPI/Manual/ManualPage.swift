import CPages
import Foundation

/// Turns a Markdown file of the manual into a page.
struct ManualPage {
    private(set) var title = "Manual"
    private(set) var body = ""

    /// - Parameters:
    ///   - path: The file's path in the manual.
    ///   - exists: Whether the manual has a file. A link to another, such as one of the source, becomes plain text.
    init(_ markdown: String, at path: String, exists: (String) -> Bool) {
        var anchors: [String: Int] = [:]
        let html = Self.html(of: markdown).replacing(/<h([1-6])>(.*)<\/h[1-6]>/) { match in
            let text = match.2.replacing(/<[^>]*>/, with: "")
            if match.1 == "1" { title = String(text) }
            let anchor = Self.anchor(of: text)
            let earlier = anchors.updateValue(anchors[anchor, default: 0] + 1, forKey: anchor)
            return "<h\(match.1) id=\"\(anchor)\(earlier.map { "-\($0)" } ?? "")\">\(match.2)</h\(match.1)>"
        }
        body = html.replacing(/<a href="([^"#:]+)(?:#[^"]*)?">([^<]*(?:<\/?(?:code|em|strong)>[^<]*)*)<\/a>/) { match in
            let target = URL(filePath: "/manual/" + path).deletingLastPathComponent().appending(path: match.1)
            return exists(String(target.standardized.path.trimmingPrefix("/manual/"))) ? match.0 : match.2
        }
        // A keyboard must reach what scrolls sideways.
        body = body.replacingOccurrences(of: "<pre>", with: #"<pre tabindex="0">"#)
            .replacingOccurrences(of: "<table>", with: #"<div class="table-area" tabindex="0"><table>"#)
            .replacingOccurrences(of: "</table>", with: "</table></div>")
    }

    /// The id that GitHub gives a heading, so that the manual's links work in both places.
    private static func anchor(of heading: Substring) -> String {
        String(
            heading.replacing(/&#?\w+;/, with: "").lowercased().compactMap { character in
                character == " "
                    ? "-" : character.isLetter || character.isNumber || "-_".contains(character) ? character : nil
            })
    }

    private static func html(of markdown: String) -> String {
        final class Output { var bytes: [UInt8] = [] }
        let output = Output()
        withExtendedLifetime(output) {
            _ = md_html(
                markdown, MD_SIZE(markdown.utf8.count),
                { text, count, output in
                    guard let output else { return }
                    Unmanaged<Output>.fromOpaque(output).takeUnretainedValue().bytes += UnsafeRawBufferPointer(
                        start: text, count: Int(count))
                }, Unmanaged.passUnretained(output).toOpaque(), UInt32(MD_FLAG_TABLES), 0)
        }
        return String(decoding: output.bytes, as: UTF8.self)
    }
}
