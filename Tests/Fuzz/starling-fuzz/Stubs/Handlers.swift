@testable import HTTPServer

/// Has a handler of every name, so that the fuzzer routes by the server's own table.
@dynamicMemberLookup struct Handlers {
    static subscript(dynamicMember name: String) -> RouteRow.Handler { { _ in { _ in throw Problem(detail: name) } } }
}
