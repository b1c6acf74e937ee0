import Foundation
import HTTPServer
import HTTPTypes
import NIOCore

/// `/manual`: the folder `docs` as pages, for a plant without a way to the internet.
extension Handlers {
    private static let pictureTypes = ["png": "image/png", "svg": "image/svg+xml"]

    func getManualStart(_: Call) -> Answer { Answer(.seeOther, headers: [.location: "/manual/README.md"]) }

    /// Only a path that was found at startup reaches the file system. Few people read the manual, so no page is kept.
    func getManual(_ call: Call) throws(Problem) -> Answer {
        let (path, manual) = (String(call.parameter), files.manual)
        let ending = String(path.split(separator: ".").last ?? "")
        guard manual.paths.contains(path), let data = FileManager.default.contents(atPath: manual.folder + "/" + path)
        else { throw .notFound("the manual has no such page: /manual lists its parts") }
        let (type, bytes) =
            Self.pictureTypes[ending].map { ($0, ByteBuffer(bytes: data)) }
            ?? (MediaType.html, page(of: String(decoding: data, as: UTF8.self), at: path))
        var answer = Answer(headers: [.contentType: type, .cacheControl: "no-cache"], body: .buffer(bytes))
        answer.isCompressible = ending != "png"
        return confined(answer)
    }

    private func page(of markdown: String, at path: String) -> ByteBuffer {
        let page = ManualPage(markdown, at: path, exists: files.manual.paths.contains)
        let assets = "/assets/" + files.version
        return ByteBuffer(
            string: """
                <!doctype html>
                <html lang="en">
                <head>
                  <meta charset="utf-8">
                  <meta name="viewport" content="width=device-width, initial-scale=1">
                  <title>\(page.title) · Starling</title>
                  <link rel="icon" href="\(assets)/icon.svg" type="image/svg+xml">
                  <link rel="stylesheet" href="\(assets)/styles/base.css">
                  <link rel="stylesheet" href="\(assets)/styles/manual.css">
                </head>
                <body class="manual">
                <header class="top">
                  <a class="name" href="/">Starling</a>
                  <a href="/manual/README.md">Contents</a> <a href="/manual/getting-started.md">Getting started</a>
                </header>
                <main>\(page.body)</main>
                </body>
                </html>

                """)
    }
}
