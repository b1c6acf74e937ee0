import Formats

/// All size limits, timeouts and counts of the HTTP server.
package enum HTTPLimits {
    /// Maximum size of a `POST /data` body, both before and after decompression.
    package static let bodyBytesMax = ReadingParser.bodyByteCountMax
    /// Largest body of readings parsed on the event loop, which it blocks for a few hundred microseconds.
    package static let smallBodyBytesMax = 16 << 10
    /// Maximum number of pipelined request parts buffered while a response is pending.
    package static let heldPartsMax = 32_768
    /// A connection is not read while this many body bytes wait for their endpoint.
    static let unreadBodyBytesMax = 256 << 10
    /// Bytes of a streamed answer that a task hands to the event loop before it waits for the loop to catch up.
    static let queuedAnswerBytesMax = 256 << 10
    /// Maximum input that the HTTP decoder buffers without parsing it, as it does after an `Upgrade` request.
    static let undecodedBytesMax = 1 << 20
    /// Timeout for receiving a whole body, even if data keeps trickling in (408).
    package static let bodySecondsMax = 60
    /// Delay before a "retry later" response, so that clients that retry immediately do not starve the others.
    package static let busyPauseMilliseconds: Int64 = 500
    /// Delay before rejecting an unknown key, which slows down guessing on each connection.
    package static let wrongKeyPauseMilliseconds: Int64 = 5
    /// Bytes drained after an early response, so that a client that reads only after sending still receives it.
    package static let discardedBytesMax = 64 << 20
    /// Timeout for draining. It equals the body timeout, so that slow clients also receive their response.
    package static let discardSecondsMax = bodySecondsMax
    /// The drain limits for unauthenticated clients.
    package static let strangerBytesMax = 1 << 20
    package static let strangerSecondsMax = 5

    /// Limits for one header field and for all headers (431). They leave room for other services' cookies on the host.
    package static let headerFieldBytesMax = 16 << 10
    package static let headerBytesMax = 32 << 10
    package static let headerCountMax = 100
    /// Maximum length of a client-supplied request ID that is echoed.
    package static let requestIDBytesMax = 64

    /// Idle timeout before a connection's first successful request, and in the middle of a request. It exceeds the 90 s
    /// for which Traefik keeps connections, even those that returned only errors.
    package static let idleSecondsMax = 100
    /// Keep-alive timeout. It exceeds that of common proxies so that the proxy closes first: a request sent while the
    /// node is closing the connection ends as a 502. The defaults are 60 s for nginx, 90 s for Traefik, 10 minutes for
    /// Google Cloud and an hour for Envoy; an AWS load balancer can be set to at most 4,000 s.
    package static let keepAliveSecondsMax = 4_200
    /// TCP keepalive idle time, interval and count, to detect vanished peers. Probes are rare enough for sleeping
    /// devices.
    static let probeAfterSeconds = 300
    static let probeEverySeconds = 30
    static let probesMax = 4
    /// Idle timeout near the connection limit. Active devices send within it, so only unused connections are closed.
    package static let idleScarceSecondsMax = 10
    /// Connections count as scarce from three quarters of the limit.
    static let connectionsScarceParts = 3
    static let connectionsScarceDivisor = 4
    /// A client that reads nothing of its response for this long is disconnected.
    package static let writeStallSecondsMax = 60
    package static let connectionsMax = 16_384
    /// The listen backlog: connections that the kernel establishes before the server accepts them.
    package static let backlogMax = 1_024

    package static let latestLimitMax = 100_000
    package static let devicesLimitMax = 1_000_000
    package static let anomaliesDefault = 100
    package static let anomaliesMax = 1_000
    package static let alarmsMax = 10_000
    /// Maximum size of small bodies such as `{"note","for","rev"}`.
    package static let alarmBodyBytesMax = 16 << 10
    /// Fits a name, a place and all labels with every character escaped.
    package static let namesBodyBytesMax = 128 << 10
    /// Maximum number of errors, and of previewed devices, in the answer to a sheet of names.
    package static let sheetErrorsMax = 100
    package static let sheetPreviewMax = 20
    /// Maximum number of words in `q`. Each takes one bit of a `UInt64`.
    static let searchWordsMax = 32
    /// Maximum number of texts whose result one search remembers.
    static let searchTextsKeptMax = 50_000
    package static let rejectedDefault = 100
    package static let rejectedMax = 10_000
    package static let auditLimitDefault = 100
    package static let auditLimitMax = 10_000
    package static let muteBodyBytesMax = 16 << 10
    /// Number of devices in each list of the pruner's plan.
    package static let pruneLimitDefault = 100
    package static let pruneLimitMax = 10_000
    /// Room for `pruneLimitMax` of the longest device ids.
    package static let refusalBodyBytesMax = 2 << 20
    /// Maximum number of model versions in one response.
    package static let modelVersionsMax = 10_000
    package static let shadowScoresDefault = 100
    package static let shadowScoresMax = 10_000
    /// Fits `key=…` with the longest key fully percent-encoded.
    package static let sessionBodyBytesMax = 4 << 10
    /// The body that sets up a receiver, a person or a key.
    package static let setupBodyBytesMax = 16 << 10
    /// Maximum size of a device's register map whose live values are asked for.
    package static let probeBodyBytesMax = 256 << 10
    /// The file of `POST /import`, and the number of its series that a preview lists.
    package static let uploadBytesMax = 32 << 20
    package static let previewSeriesMax = 50
    /// Maximum size of a body such as `{"version":3}`.
    package static let versionBodyBytesMax = 4 << 10
    package static let pointsDefault = 1_000
    package static let pointsMax = 10_000
    /// Rows fetched from the store per page of a streamed response.
    package static let historyPageMax = 5_000
    /// The list of `POST /history/remove`: about 20,000 readings.
    package static let removalBytesMax = 1 << 20
    package static let devicesPageMax = 1_000
    /// The number of series in one JSON answer of `/history`. Exports have no such limit.
    package static let chartsDefault = 100
    package static let chartsMax = 1_000
    /// The most series that are searched for what else changed around an alarm, and how many are given by default.
    package static let relatedSeriesMax = 500
    /// The most saved views, and values whose durations are summed up.
    package static let viewsMax = 200
    package static let durationsMax = 64
    package static let localeBytesMax = 35
    /// The most microseconds for which work may be announced at once.
    package static let workMax: Int64 = 31 * 86_400_000_000
    /// How many microseconds ahead an entry of the journal may begin.
    package static let recordAheadMax: Int64 = 366 * 86_400_000_000
    package static let relatedDefault = 20
    /// Maximum number of patterns in `devices` or `types`.
    package static let patternsMax = 256
    /// The number of series in one scrape of `/metrics/readings`.
    package static let scrapedDefault = 10_000
    package static let scrapedMax = 200_000
    /// Maximum number of parameters in a query string.
    package static let queryParametersMax = 32
    /// Maximum number of statements in a request to `/query`, and the maximum size of its form.
    package static let statementsMax = 32
    package static let statementBodyBytesMax = 16 << 10

    /// Maximum number of concurrent streams. Each uses a connection and encodes its readings separately.
    package static let streamsMax = 256
    /// Batches buffered for a slow subscriber, about four seconds of the feed. On overflow it is disconnected.
    package static let streamBatchesMax = 16
    /// Heartbeat interval of a stream, well below the idle timeouts of proxies and browsers.
    package static let streamHeartbeatSeconds = 15
    /// How long shutdown waits for a stalled subscriber. It must fit within the node's shutdown timeout.
    package static let streamEndSecondsMax: Int64 = 1
    /// The reconnection delay announced to stream clients.
    package static let streamRetryMilliseconds = 2_000
    /// Events are written in parts of about this size.
    package static let streamPartBytes = 16 << 10

    /// Smaller answers cost more to compress than to send.
    package static let gzipBytesMin = 1_024
    /// The default `Retry-After`, used when the node has no better estimate.
    package static let retryAfterSeconds = 5
    /// Maximum size of a dashboard file.
    package static let assetBytesMax = 4 << 20
    /// Maximum depth of the dashboard's subfolders.
    package static let assetLevelsMax = 3
}
