import CCurl
import Foundation
import Synchronization

/// One call as a handle of libcurl. Once it is posted to a pool, only the pool's thread touches its variables.
final class Transfer: @unchecked Sendable {
    let isPosted = Atomic(false)
    let isCancelled = Atomic(false)
    var continuation: CheckedContinuation<ConnectionPool.Outcome, Never>?
    private(set) var curl: UnsafeMutableRawPointer?
    /// Set when the head of the answer is complete, if the call has a `bodyTimeout`.
    private(set) var bodyDeadline: ContinuousClock.Instant?

    private let call: HTTPCall
    private let url: String
    private let deadline: ContinuousClock.Instant
    private var headers: UnsafeMutablePointer<curl_slist>?
    private var isSent = false
    private var hasHead = false
    private var retryAfter: String?
    private var body: [UInt8] = []

    /// The system's authorities by hash, which stay trusted when a file replaces the system's bundle.
    private static let systemAuthorities = "/etc/ssl/certs"

    init(_ call: HTTPCall, at url: String) {
        (self.call, self.url) = (call, url)
        deadline = .now + call.timeout
    }

    /// Frees the handle and answers the caller. A second call does nothing.
    func finish(_ outcome: ConnectionPool.Outcome) {
        if let curl = curl.take() { curl_easy_cleanup(curl) }
        curl_slist_free_all(headers.take())
        continuation.take()?.resume(returning: outcome)
    }

    // MARK: The request

    func open(_ settings: HTTPClient.Settings, proxy: ProxyChoice?) throws(HTTPFailure) -> UnsafeMutableRawPointer {
        guard !isCancelled.load(ordering: .relaxed) else { throw .cancelled }
        let left = (deadline - .now).milliseconds
        guard left > 0 else { throw .late }
        guard let curl = curl_easy_init() else { throw .noLibrary }
        self.curl = curl
        curl_set_web_defaults(curl)
        curl_set_text(curl, CURLOPT_URL, url)
        curl_set_number(curl, CURLOPT_TIMEOUT_MS, left)
        // Empty texts override the environment's.
        curl_set_text(curl, CURLOPT_PROXY, proxy?.address ?? "")
        curl_set_text(curl, CURLOPT_NOPROXY, "")
        apply(settings, to: curl)
        try describeRequest(to: curl)
        listen(to: curl)
        return curl
    }

    private func apply(_ settings: HTTPClient.Settings, to curl: UnsafeMutableRawPointer) {
        curl_set_number(curl, CURLOPT_CONNECTTIMEOUT_MS, settings.connectTimeout.milliseconds)
        // With a file that is gone, libcurl would trust no server at all.
        if let path = settings.authoritiesPath ?? settings.environment["SSL_CERT_FILE"], access(path, R_OK) == 0 {
            for option in [CURLOPT_CAINFO, CURLOPT_PROXY_CAINFO] { curl_set_text(curl, option, path) }
            for option in [CURLOPT_CAPATH, CURLOPT_PROXY_CAPATH] { curl_set_text(curl, option, Self.systemAuthorities) }
        }
        if !settings.checksCertificates {
            for option in [CURLOPT_SSL_VERIFYPEER, CURLOPT_SSL_VERIFYHOST] { curl_set_number(curl, option, 0) }
        }
    }

    private func describeRequest(to curl: UnsafeMutableRawPointer) throws(HTTPFailure) {
        // A name without a value removes a header that libcurl would add.
        let hasType = call.headers.contains { $0.name.lowercased() == "content-type" }
        let removed = ["Accept:", "Expect:"] + (hasType ? [] : ["Content-Type:"])
        for line in removed + call.headers.map({ "\($0.name): \($0.value)" }) {
            guard let longer = curl_slist_append(headers, line) else { throw .noLibrary }
            headers = longer
        }
        curl_set_pointer(curl, CURLOPT_HTTPHEADER, headers)
        guard call.method != .get else { return }
        curl_set_text(curl, CURLOPT_CUSTOMREQUEST, call.method.rawValue)
        guard curl_set_body(curl, call.body, call.body.count) == CURLE_OK else { throw .noLibrary }
    }

    // MARK: The answer

    private static func at(_ pointer: UnsafeMutableRawPointer?) -> Transfer? {
        pointer.map { Unmanaged<Transfer>.fromOpaque($0).takeUnretainedValue() }
    }

    private func listen(to curl: UnsafeMutableRawPointer) {
        for option in [CURLOPT_HEADERDATA, CURLOPT_WRITEDATA, CURLOPT_PREREQDATA] {
            curl_set_pointer(curl, option, Unmanaged.passUnretained(self).toOpaque())
        }
        // libcurl would repeat a request whose reused connection closes, although the server may have acted on it.
        curl_set_before_request(curl) { context, _, _, _, _ in
            guard let transfer = Transfer.at(context), !transfer.isSent else { return CURL_PREREQFUNC_ABORT }
            transfer.isSent = true
            return CURL_PREREQFUNC_OK
        }
        curl_set_callback(curl, CURLOPT_HEADERFUNCTION) { buffer, size, count, context in
            Transfer.at(context)?.read(headLine: UnsafeRawBufferPointer(start: buffer, count: size * count))
            return size * count
        }
        curl_set_callback(curl, CURLOPT_WRITEFUNCTION) { buffer, size, count, context in
            guard let transfer = Transfer.at(context) else { return 0 }
            transfer.body += UnsafeRawBufferPointer(start: buffer, count: size * count)
            return transfer.body.count <= transfer.call.answerBytesMax ? size * count : 0
        }
    }

    private func read(headLine line: UnsafeRawBufferPointer) {
        let name = "retry-after:".utf8
        if line.first == 0x0D || line.first == 0x0A {
            if !hasHead, number(CURLINFO_RESPONSE_CODE) >= 200 {
                hasHead = true
                bodyDeadline = call.bodyTimeout.map { .now + $0 }
            }
        } else if line.starts(with: name, by: { $0 | 0x20 == $1 }) {
            retryAfter = String(decoding: line.dropFirst(name.count), as: UTF8.self)
                .trimmingCharacters(in: .whitespacesAndNewlines)
        }
    }

    private func number(_ info: CURLINFO) -> Int { curl_get_number(curl, info) }

    func outcome(of code: CURLcode, proxy: ProxyChoice?) -> ConnectionPool.Outcome {
        let status = number(CURLINFO_RESPONSE_CODE)
        // The server has not seen a request that the proxy turned away, so that status is not its answer.
        let proxyStatus = status == 407 ? status : number(CURLINFO_HTTP_CONNECTCODE)
        if let proxy, proxyStatus >= 300 {
            // Tinyproxy answers a wrong password with 401.
            let isLogin = proxyStatus == 401 || proxyStatus == 407
            let what =
                isLogin ? "the user and the password in \(proxy.variable)" : "its log, or list the host in no_proxy"
            return .failure(HTTPFailure(description: "the proxy answered \(proxyStatus); check \(what)"))
        }
        // A server that refuses a request unread resets the connection, which cuts off the body of its answer.
        guard hasHead, code == CURLE_OK || bodyDeadline != nil || status >= 400 else {
            return .failure(HTTPFailure(description: reason(of: code, proxy: proxy)))
        }
        return .success(
            HTTPAnswer(
                status: status, retryAfter: retryAfter, body: code == CURLE_OK ? body : [],
                proxyVariable: url.lowercased().hasPrefix("http:") ? proxy?.variable : nil,
                location: curl_get_text(curl, CURLINFO_REDIRECT_URL).map { String(cString: $0) }))
    }

    private func reason(of code: CURLcode, proxy: ProxyChoice?) -> String {
        let through = proxy.map { " (through the proxy in \($0.variable))" } ?? ""
        let errorNumber = Int32(clamping: number(CURLINFO_OS_ERRNO))
        return switch code {
        case CURLE_OPERATION_TIMEDOUT where number(CURLINFO_REQUEST_SIZE) == 0: "no connection in time" + through
        case CURLE_OPERATION_TIMEDOUT: HTTPFailure.late.description
        case CURLE_COULDNT_CONNECT:
            (errorNumber == 0 ? "cannot connect" : String(cString: strerror(errorNumber))) + through
        case CURLE_COULDNT_RESOLVE_HOST: "\(URL(string: url)?.host() ?? "the host") has no address"
        case CURLE_COULDNT_RESOLVE_PROXY:
            "the proxy in \(proxy?.variable ?? "the environment") is not found; check its name, and write / ? # and @ "
                + "in its password as %2F %3F %23 and %40"
        case CURLE_UNSUPPORTED_PROTOCOL: "the port does not speak HTTP" + through
        case CURLE_SSL_CONNECT_ERROR: "TLS failed; check that the port speaks https" + through
        case CURLE_PEER_FAILED_VERIFICATION:
            "TLS failed; check that this machine trusts a certificate for that name" + through
        case CURLE_SSL_CACERT_BADFILE: "TLS failed; check SSL_CERT_FILE, or install the package ca-certificates"
        case CURLE_GOT_NOTHING, CURLE_ABORTED_BY_CALLBACK, CURLE_OK: "the connection closed without an answer" + through
        case CURLE_WRITE_ERROR: "the answer is longer than \(call.answerBytesMax) bytes"
        default: String(cString: curl_easy_strerror(code)) + through
        }
    }
}
