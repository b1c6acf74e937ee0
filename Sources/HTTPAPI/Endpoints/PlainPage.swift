import HTTPServer
import HTTPTypes
import NIOCore
import Telemetry

/// The pages for people who are not signed in. They load no other file, because all other files require a key.
extension Handlers {
    /// - Parameter content: Trusted markup.
    func plainPage(_ status: HTTPResponse.Status, title: String, in language: Language, _ content: String) -> Answer {
        let html = """
            <!doctype html>
            <html lang="\(language.rawValue)">
            <head>
              <meta charset="utf-8">
              <meta name="viewport" content="width=device-width, initial-scale=1">
              <meta name="robots" content="noindex">
              <title>\(title) · Starling</title>
              <link rel="icon" href="data:,">
              <style>\(files.signIn.style)</style>
            </head>
            <body><main>\(content)</main></body>
            </html>

            """
        return page(status, ByteBuffer(string: html))
    }

    func page(_ status: HTTPResponse.Status, _ html: ByteBuffer) -> Answer {
        var answer = Answer(status, body: .buffer(html))
        answer.headers[.contentType] = MediaType.html
        answer.headers[.cacheControl] = "no-store"
        answer.headers[.contentSecurityPolicy] = files.signIn.contentSecurityPolicy
        answer.headers[.frameOptions] = "DENY"
        // With a stricter policy the browser would submit a form with `Origin: null`.
        answer.headers[.referrerPolicy] = "same-origin"
        answer.isCompressible = false
        return answer
    }
}

extension Request {
    /// The language that the reader's browser prefers.
    var language: Language { Language(preferredIn: headers[.acceptLanguage]) }
}
