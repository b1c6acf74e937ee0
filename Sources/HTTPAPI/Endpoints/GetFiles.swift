import HTTPServer
import HTTPTypes
import NIOCore

/// Serves the dashboard and the OpenAPI document from files loaded at startup.
extension Handlers {
    /// Restricts the page to resources from this node and forbids framing it.
    ///
    /// Each directive is listed explicitly, so that changing one later does not affect the others.
    static let contentSecurityPolicy =
        "default-src 'self'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; object-src 'none'"

    func getDashboard(_ call: Call) throws(Problem) -> Answer {
        confined(answer(with: files.index, to: call, cacheControl: "no-cache"))
    }

    func confined(_ page: Answer) -> Answer {
        var answer = page
        answer.headers[.contentSecurityPolicy] = Self.contentSecurityPolicy
        answer.headers[.frameOptions] = "DENY"
        answer.headers[.referrerPolicy] = "no-referrer"
        return answer
    }

    func getOpenAPI(_ call: Call) throws(Problem) -> Answer {
        answer(with: files.openAPI, to: call, cacheControl: "no-cache")
    }

    /// `/assets/{version}/{file}`. A request for another version still gets the file, but without long-term caching.
    ///
    /// The file may be in a subfolder. The path, including dots and escapes, is only a key into the files loaded at
    /// startup and never reaches the file system.
    func getAsset(_ call: Call) throws(Problem) -> Answer {
        guard let file = files.assets[String(call.lastParameter)] else {
            throw .notFound("the dashboard has no such file")
        }
        let isCurrent = call.parameter == files.version
        return answer(
            with: file, to: call, cacheControl: isCurrent ? "public, max-age=31536000, immutable" : "no-cache")
    }

    private func answer(with file: DashboardFiles.File, to call: Call, cacheControl: String) -> Answer {
        var headers: HTTPFields = [
            .contentType: file.type, .eTag: file.tag, .cacheControl: cacheControl, .vary: "Accept-Encoding",
        ]
        if Self.matches(file.tag, call.headers[.ifNoneMatch]) {
            headers[.contentType] = nil
            return Answer(.notModified, headers: headers)
        }
        var answer = Answer(headers: headers, body: .buffer(file.plain))
        answer.isCompressible = false
        if let packed = file.packed, MediaType.acceptsGzip(call.headers[.acceptEncoding]) {
            answer.headers[.contentEncoding] = "gzip"
            answer.body = .buffer(packed)
        }
        return answer
    }
}
