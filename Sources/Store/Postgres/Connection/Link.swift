import CDatabases
import Glibc
import Platform
import Telemetry

/// A libpq connection in non-blocking mode, so that every wait has a deadline. Its methods block the calling thread.
///
/// It is unusable after `Failure.lost`.
final class Link {
    private let connection: OpaquePointer
    /// The IDs resolved on this connection. A new connection starts with an empty cache.
    let names = NameCache()
    /// The timeout for one response.
    var patienceMicroseconds = PostgresLimits.answerMicroseconds
    /// The number of commits since the pending reading counts were last folded.
    var unsettledCommits = 0
    /// SQL to run at the start of each transaction that changes readings; see `TimescaleServer`.
    var settings = ""
    /// The server process of this connection, or nil if it is unknown or may change.
    var backend: Backend?
    /// Whether a pooler may run each transaction on a different server process.
    var isPooled = false
    /// When the server was last confirmed to be writable.
    var writesCheckedAt = Moment(microseconds: 0)
    private var polls = PreparedPolls()

    /// - Parameter connection: connected and in non-blocking mode; closed with this object.
    init(_ connection: OpaquePointer) {
        self.connection = connection
    }

    deinit {
        PQfinish(connection)
    }

    /// The backend PID that the peer announced at login.
    var announcedProcess: Int32 { PQbackendPID(connection) }

    /// True between transactions.
    var isIdle: Bool { PQtransactionStatus(connection) == PQTRANS_IDLE }

    // MARK: Statements

    struct Statement {
        let sql: String
        let parameters: [Parameter]

        init(_ sql: String, _ parameters: [Parameter] = []) {
            self.sql = sql
            self.parameters = parameters
        }
    }

    /// Runs one statement in one round trip.
    @discardableResult
    func query(_ sql: String, _ parameters: [Parameter] = []) throws(Failure) -> Rows {
        let statement = Statement(sql, parameters)
        if isPooled, isIdle { return try pipeline([statement])[0] }
        try send(statement)
        return try answer(until: deadline())
    }

    /// Like `query`, for `SQLConnection.poll`. A pooler's next backend would not know a prepared statement.
    func polled(_ sql: String, _ parameters: [Parameter] = []) throws(Failure) -> Rows {
        guard !isPooled, let (name, isNew) = polls.name(of: sql) else { return try query(sql, parameters) }
        do throws(Failure) {
            if isNew {
                let types = parameters.map(\.type)
                guard PQsendPrepare(connection, name, sql, Int32(types.count), types) == 1 else { throw lost() }
                _ = try answer(until: deadline())
            }
            try send(Statement(sql, parameters), preparedAs: name)
            return try answer(until: deadline())
        } catch {
            polls.forget(sql)
            throw error
        }
    }

    /// Runs semicolon-separated statements that have no parameters.
    func script(_ sql: String) throws(Failure) {
        let sql = isPooled && isIdle ? "\(SessionSettings.ofTransaction.sql); \(sql)" : sql
        guard PQsendQuery(connection, sql) == 1 else { throw lost() }
        let deadline = deadline()
        var failure: Failure?
        while let rows = try next(until: deadline) { failure = failure ?? self.failure(of: rows) }
        if let failure { throw failure }
    }

    /// Runs several statements in one round trip. Throws the first failure; later statements are skipped.
    func pipeline(_ statements: [Statement]) throws(Failure) -> [Rows] {
        guard isPooled, isIdle else { return try run(statements) }
        // Without a BEGIN, the statements up to the end of the round trip are one transaction, too.
        let begins = statements.first?.sql == "BEGIN"
        let settled = (begins ? [SessionSettings.begin] : []) + [SessionSettings.ofTransaction]
        return Array(try run(settled + statements.dropFirst(begins ? 1 : 0)).dropFirst())
    }

    private func run(_ statements: [Statement]) throws(Failure) -> [Rows] {
        guard PQenterPipelineMode(connection) == 1 else { throw lost() }
        for statement in statements { try send(statement) }
        guard PQpipelineSync(connection) == 1 else { throw lost() }
        let deadline = deadline()
        var all: [Rows] = []
        var failure: Failure?
        for _ in statements {
            do throws(Failure) {
                all.append(try answer(until: deadline))
            } catch {
                if case .lost = error { throw error }
                failure = failure ?? error
            }
        }
        guard let sync = try next(until: deadline), sync.status == PGRES_PIPELINE_SYNC,
            PQexitPipelineMode(connection) == 1
        else { throw Failure.lost("the server's responses do not match the requests") }
        if let failure { throw failure }
        return all
    }

    private func send(_ statement: Statement, preparedAs name: String? = nil) throws(Failure) {
        let types = statement.parameters.map(\.type)
        let lengths = statement.parameters.map { Int32(clamping: $0.bytes?.count ?? 0) }
        let formats = [Int32](repeating: 1, count: types.count)
        // All values share one buffer. The extra byte gives an empty value a non-nil address, since nil means NULL.
        var block: [UInt8] = []
        block.reserveCapacity(lengths.reduce(1) { $0 + Int($1) })
        for parameter in statement.parameters { block += parameter.bytes ?? [] }
        block.append(0)
        let sent = block.withUnsafeBytes { bytes in
            var offset = 0
            let values = zip(statement.parameters, lengths).map { parameter, length -> UnsafePointer<CChar>? in
                defer { offset += Int(length) }
                guard parameter.bytes != nil else { return nil }
                return bytes.baseAddress.map { ($0 + offset).assumingMemoryBound(to: CChar.self) }
            }
            if let name {
                return PQsendQueryPrepared(connection, name, Int32(types.count), values, lengths, formats, 1)
            }
            return PQsendQueryParams(
                connection, statement.sql, Int32(types.count), types, values, lengths, formats, 1)
        }
        guard sent == 1 else { throw lost() }
    }

    /// Reads the result of one statement.
    private func answer(until deadline: Moment) throws(Failure) -> Rows {
        guard let rows = try next(until: deadline) else { throw lost() }
        var failure = failure(of: rows)
        // Read up to the terminating nil, because an implicit transaction may still fail to commit.
        while let more = try next(until: deadline) { failure = failure ?? self.failure(of: more) }
        if let failure { throw failure }
        return rows
    }

    // MARK: COPY

    /// Runs `sql`, whose last statement must start a `COPY FROM STDIN`.
    func beginCopy(_ sql: String) throws(Failure) {
        guard PQsendQuery(connection, sql) == 1 else { throw lost() }
        let deadline = deadline()
        while let rows = try next(until: deadline) {
            if rows.status == PGRES_COPY_IN { return }
            guard let failure = failure(of: rows) else { continue }
            while try next(until: deadline) != nil {}
            throw failure
        }
        throw Failure.lost("the server did not begin to copy")
    }

    func copy(_ bytes: UnsafeRawBufferPointer) throws(Failure) {
        let deadline = deadline()
        while true {
            let text = bytes.baseAddress?.assumingMemoryBound(to: CChar.self)
            switch PQputCopyData(connection, text, Int32(clamping: bytes.count)) {
            case 1: return try flush(until: deadline)
            case 0: try flush(until: deadline)
            default: throw lost()
            }
        }
    }

    /// - Returns: rows copied.
    func endCopy() throws(Failure) -> Int {
        let deadline = deadline()
        while true {
            let result = PQputCopyEnd(connection, nil)
            if result == 1 { break }
            guard result == 0 else { throw lost() }
            try flush(until: deadline)
        }
        try flush(until: deadline)
        return try answer(until: deadline).affected
    }

    // MARK: Waiting

    private func deadline() -> Moment {
        SystemClock().moment.advanced(byMicroseconds: patienceMicroseconds)
    }

    /// The next result; nil at the end of a statement's results.
    private func next(until deadline: Moment) throws(Failure) -> Rows? {
        try flush(until: deadline)
        while PQisBusy(connection) == 1 {
            try wait(for: Int16(POLLIN), until: deadline)
            guard PQconsumeInput(connection) == 1 else { throw lost() }
        }
        return PQgetResult(connection).map { Rows($0) }
    }

    /// Sends buffered output. It also consumes input, because client and server could otherwise deadlock.
    private func flush(until deadline: Moment) throws(Failure) {
        while true {
            switch PQflush(connection) {
            case 0: return
            case 1:
                let events = try wait(for: Int16(POLLIN | POLLOUT), until: deadline)
                if events & Int16(POLLIN) != 0, PQconsumeInput(connection) != 1 { throw lost() }
            default: throw lost()
            }
        }
    }

    @discardableResult
    private func wait(for events: Int16, until deadline: Moment) throws(Failure) -> Int16 {
        let socket = PQsocket(connection)
        while true {
            let look = SystemClock().moment.advanced(byMicroseconds: PostgresLimits.unacknowledgedMicroseconds)
            if let happened = PostgresPoll.wait(socket, for: events, until: min(look, deadline)) { return happened }
            guard look < deadline else {
                throw Failure.lost(
                    "the server did not answer within \(patienceMicroseconds / 1_000_000) s: "
                        + "see whether it is overloaded or the network is down")
            }
            guard !PostgresPoll.isUnacknowledged(socket) else {
                throw Failure.lost("the server's machine acknowledges nothing: see whether it or the network is down")
            }
        }
    }

    // MARK: Failures

    private func lost() -> Failure {
        .lost("the connection broke: \(Self.message(of: connection))")
    }

    private func failure(of rows: Rows) -> Failure? {
        switch rows.status {
        case PGRES_COMMAND_OK, PGRES_TUPLES_OK, PGRES_EMPTY_QUERY, PGRES_COPY_IN: return nil
        case PGRES_PIPELINE_ABORTED: return .server(SQLState("25P02"), "a statement before this one failed")
        default: break
        }
        guard let state = rows.errorField("C"), PQstatus(connection) == CONNECTION_OK else {
            return .lost("the connection broke: \(rows.errorText ?? Self.message(of: connection))")
        }
        return .server(SQLState(state), rows.errorText ?? "no text")
    }

    static func message(of connection: OpaquePointer) -> String {
        let text = PQerrorMessage(connection).map { String(cString: $0) } ?? ""
        let line = text.split(whereSeparator: \.isNewline).map { $0.trimmingSpaces() }.joined(separator: ", ")
        return line.isEmpty ? "no text" : line
    }
}

extension Rows {
    /// - Parameter name: The code of an error field
    ///   (https://www.postgresql.org/docs/current/protocol-error-fields.html).
    fileprivate func errorField(_ name: Character) -> String? {
        guard let code = name.asciiValue, let text = PQresultErrorField(result, Int32(code)) else { return nil }
        return String(cString: text)
    }

    fileprivate var errorText: String? {
        guard let text = errorField("M") else { return nil }
        return [text, errorField("D"), errorField("H")].compactMap { $0 }.joined(separator: "; ")
    }
}

extension Substring {
    fileprivate func trimmingSpaces() -> Substring {
        var rest = drop(while: \.isWhitespace)
        while rest.last?.isWhitespace == true { rest.removeLast() }
        return rest
    }
}
