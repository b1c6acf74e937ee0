package import Ports
import Synchronization

/// Keeps the settings that administrators make on the page, and puts them in force on this node.
package struct PageSettings {
    private let book: SetupBook

    package init(_ book: SetupBook) { self.book = book }

    /// Why stored values are not in force.
    package var troubles: [PageSetting: String] { book.state.withLock { $0.settingTroubles } }

    /// - Parameter texts: An empty one removes its setting.
    package func set(_ texts: [PageSetting: String], by author: String) async throws(SetupError) {
        let wanted = texts.sorted { $0.key.rawValue < $1.key.rawValue }
        for (setting, text) in wanted where !text.isEmpty {
            guard !book.settings.isFixed(setting) else {
                throw .conflict("the node's own settings have \(setting.rawValue): change it there")
            }
            guard text.utf8.count <= Setup.textBytesMax else {
                throw .invalid(field: setting.rawValue, reason: "must be at most \(Setup.textBytesMax) bytes")
            }
            try book.settings.check(text, as: setting)
        }
        try await book.change(by: author) { setup throws(SetupError) in
            if texts[.smtp] == "", !book.settings.isFixed(.smtp),
                let mailbox = book.entries(of: setup).first(where: { $0.address.lowercased().hasPrefix("mailto:") })
            {
                throw .conflict("the receiver \(mailbox.name) needs the mail server: remove that receiver first")
            }
            let known = self.texts(of: setup)
            for (setting, text) in wanted where text != known[setting] {
                setup.choices.removeAll { $0.setting == setting }
                guard !text.isEmpty else { continue }
                var choice = Setup.Choice(setting: setting)
                if setting.isSecret {
                    choice.sealed = try book.seal(text, of: choice.owner)
                } else {
                    choice.text = text
                }
                setup.choices.append(choice)
            }
            return "changed the settings: " + wanted.map(\.key.rawValue).joined(separator: ", ")
        }
    }

    /// Without the secrets that this node cannot open.
    func texts(of setup: Setup) -> [PageSetting: String] {
        let keys = setup.choices.contains { $0.sealed != nil } ? try? book.keys.keys(.opening) : nil
        return setup.choices.reduce(into: [:]) {
            $0[$1.setting] = $1.text ?? $1.sealed?.open(of: $1.owner, keys: keys ?? [])
        }
    }

    func use(_ setup: Setup) {
        let texts = texts(of: setup)
        var troubles = book.settings.use(texts)
        for one in setup.choices where texts[one.setting] == nil && !book.settings.isFixed(one.setting) {
            troubles[one.setting] = SetupBook.locked
        }
        book.state.withLock { $0.settingTroubles = troubles }
    }
}
