import Gate
import HTTPServer
import Ports
import Setup
import Telemetry

/// `/settings`: the settings of all nodes that need no file.
struct SettingRoutes {
    let handlers: Handlers

    func get(_: Call) async throws -> Answer {
        let book = try await handlers.setUp { $0 }
        // Another node may have changed a setting a moment ago.
        _ = try? await book.current()
        return answer(book)
    }

    func patch(_ call: Call) async throws -> Answer {
        let body = try await handlers.patch(
            call, members: PageSetting.allCases.map(\.rawValue), example: #"{"language":"de"}"#)
        var texts: [PageSetting: String] = [:]
        for setting in PageSetting.allCases where body.names.contains(setting.rawValue) {
            texts[setting] = try body.text(setting.rawValue)?.withoutOuterBlanks ?? ""
        }
        try await handlers.setUp { book throws(SetupError) in
            try await PageSettings(book).set(texts, by: call.caller.name)
        }
        return answer(try await handlers.setUp { $0 })
    }

    private func answer(_ book: SetupBook) -> Answer {
        handlers.secret { json in
            for setting in PageSetting.allCases {
                json.key(text: setting.rawValue)
                json.object { json in
                    json.key("value")
                    json.value(book.settings.shown(setting))
                    json.key("fixed")
                    json.value(book.settings.isFixed(setting))
                    json.member("trouble", PageSettings(book).troubles[setting])
                }
            }
        }
    }
}
