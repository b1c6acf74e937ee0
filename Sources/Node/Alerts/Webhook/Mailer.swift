import CCurl
import Formats
import Foundation
import HTTPClient
import Ports
import Synchronization

/// Hands mail to an SMTP server through libcurl, with one connection and one attempt per call.
final class Mailer: Sendable {
    let server: MailServer
    private let isClosed = Atomic(false)

    /// Relays pause on purpose before they greet, and check a message before they accept it.
    private static let answerSeconds = 60
    private static let connectSeconds = 20

    /// The state that libcurl's callbacks share.
    private final class Transfer {
        let mailer: Mailer
        var unsent: ArraySlice<UInt8>
        /// The server's last reply line, and its first one that reports a failure.
        var reply = ""
        var complaint: String?

        init(_ mail: [UInt8], by mailer: Mailer) {
            unsent = mail[...]
            self.mailer = mailer
        }

        static func at(_ pointer: UnsafeMutableRawPointer?) -> Transfer? {
            pointer.map { Unmanaged<Transfer>.fromOpaque($0).takeUnretainedValue() }
        }
    }

    init(_ server: MailServer) {
        self.server = server
    }

    /// Blocks a thread of its own, so that a slow server holds up no other receiver.
    func send(_ mail: [UInt8], from sender: Mailbox, to recipient: Mailbox) async -> ReceiverReply {
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                Thread.detachNewThread { continuation.resume(returning: self.transfer(mail, sender, recipient)) }
            }
        } onCancel: {
            close()
        }
    }

    /// Aborts all transfers within a second.
    func close() { isClosed.store(true, ordering: .relaxed) }

    private func transfer(_ mail: [UInt8], _ sender: Mailbox, _ recipient: Mailbox) -> ReceiverReply {
        guard Curl.isReady, let curl = curl_easy_init() else {
            return ReceiverReply(.unanswered(reason: "libcurl failed"))
        }
        let transfer = Transfer(mail, by: self)
        let recipients = curl_slist_append(nil, "<\(recipient.text)>")
        configure(curl)
        connect(curl, to: transfer)
        curl_set_text(curl, CURLOPT_MAIL_FROM, "<\(sender.text)>")
        curl_set_pointer(curl, CURLOPT_MAIL_RCPT, recipients)
        let result = curl_easy_perform(curl)
        let (reply, complaint) = (transfer.reply, transfer.complaint)
        // The clean-up still calls back, when it says QUIT.
        withExtendedLifetime(transfer) { curl_easy_cleanup(curl) }
        curl_slist_free_all(recipients)
        if result == CURLE_OK { return ReceiverReply(.answered(status: 250, retryAfter: nil), text: reply) }
        return ReceiverReply(Self.answer(to: result, complaint))
    }

    private func configure(_ curl: UnsafeMutableRawPointer) {
        curl_set_text(curl, CURLOPT_URL, server.url)
        // An empty proxy overrides the environment's.
        curl_set_text(curl, CURLOPT_PROXY, "")
        if let user = server.user {
            curl_set_text(curl, CURLOPT_USERNAME, user)
            curl_set_text(curl, CURLOPT_PASSWORD, server.password ?? "")
        }
        if let path = server.authoritiesPath {
            curl_set_text(curl, CURLOPT_CAINFO, path)
            curl_set_text(curl, CURLOPT_CAPATH, nil)
        }
        curl_set_number(curl, CURLOPT_USE_SSL, Int((server.needsTLS ? CURLUSESSL_ALL : CURLUSESSL_NONE).rawValue))
        curl_set_number(curl, CURLOPT_CONNECTTIMEOUT, Self.connectSeconds)
        curl_set_number(curl, CURLOPT_TIMEOUT, Self.answerSeconds)
        curl_set_number(curl, CURLOPT_NOSIGNAL, 1)
        curl_set_number(curl, CURLOPT_UPLOAD, 1)
        curl_set_number(curl, CURLOPT_NOPROGRESS, 0)
    }

    private func connect(_ curl: UnsafeMutableRawPointer, to transfer: Transfer) {
        for option in [CURLOPT_READDATA, CURLOPT_HEADERDATA, CURLOPT_XFERINFODATA] {
            curl_set_pointer(curl, option, Unmanaged.passUnretained(transfer).toOpaque())
        }
        curl_set_callback(curl, CURLOPT_READFUNCTION) { buffer, size, count, context in
            guard let transfer = Transfer.at(context) else { return 0 }
            let part = transfer.unsent.prefix(size * count)
            UnsafeMutableRawBufferPointer(start: buffer, count: part.count).copyBytes(from: part)
            transfer.unsent.removeFirst(part.count)
            return part.count
        }
        curl_set_callback(curl, CURLOPT_HEADERFUNCTION) { buffer, size, count, context in
            guard let transfer = Transfer.at(context) else { return 0 }
            let bytes = UnsafeRawBufferPointer(start: buffer, count: size * count).prefix(ReceiverReply.textBytesMax)
            transfer.reply = String(decoding: bytes.prefix { $0 != 0x0D && $0 != 0x0A }, as: UTF8.self)
            if transfer.complaint == nil, bytes.first == 0x34 || bytes.first == 0x35 {
                transfer.complaint = transfer.reply
            }
            return size * count
        }
        curl_set_progress(curl) { context, _, _, _, _ in
            Transfer.at(context)?.mailer.isClosed.load(ordering: .relaxed) == false ? 0 : 1
        }
    }

    /// Only a refusal of the mailbox or the message is final. An operator can still mend a login or a certificate.
    private static func answer(to result: CURLcode, _ complaint: String?) -> PostAnswer {
        let said = complaint.map { "the mail server answered \($0)" }
        if let said, result != CURLE_LOGIN_DENIED, ["550", "551", "552", "553"].contains(complaint?.prefix(3)) {
            return .refused(reason: said)
        }
        let advice =
            switch result {
            case CURLE_LOGIN_DENIED: "; check the user and the password in --smtp"
            case CURLE_SSL_CONNECT_ERROR: "; a port that starts without TLS needs smtp://"
            case CURLE_USE_SSL_FAILED: "; use smtps://, or add ?tls=off to --smtp for a relay without TLS"
            case CURLE_PEER_FAILED_VERIFICATION: "; for a private authority, add ?sslrootcert=PATH to --smtp"
            default: ""
            }
        return .unanswered(reason: (said ?? String(cString: curl_easy_strerror(result))) + advice)
    }
}
