import CCurl

/// The process-wide state of libcurl.
package enum Curl {
    /// Initialises the library on first use. No other call of libcurl may come before it.
    package static let isReady = curl_global_init(Int(CURL_GLOBAL_DEFAULT)) == CURLE_OK
}
