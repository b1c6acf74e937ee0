import HTTPTypes
import NIOCore

extension TestClient {
    func remoteWrite(_ packed: [UInt8], type: String = "", coding: String = "snappy") async throws
        -> TestResponse
    {
        try await execute(
            uri: "/api/v1/write", method: .post,
            headers: [.contentType: "application/x-protobuf" + type, .contentEncoding: coding],
            body: ByteBuffer(bytes: packed))
    }

    func export(_ body: some Sequence<UInt8>, as type: String = "application/json") async throws
        -> TestResponse
    {
        try await execute(
            uri: "/v1/metrics", method: .post, headers: [.contentType: type], body: ByteBuffer(bytes: body))
    }
}
