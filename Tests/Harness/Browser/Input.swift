import Foundation

/// Mouse, keyboard and file input that takes the same path through the browser as a person's.
extension Browser {
    /// Quotes text as a JavaScript string.
    package static func quoted(_ text: String) -> String {
        String(decoding: (try? JSONEncoder().encode(text)) ?? Data(), as: UTF8.self)
    }

    /// An expression for the first visible, enabled element that matches `selector` and contains `text`.
    package static func element(_ selector: String, saying text: String = "") -> String {
        """
        [...document.querySelectorAll(\(quoted(selector)))].find(one => one.checkVisibility() && !one.disabled
            && \(plainText(of: "one")).includes(\(quoted(text))))
        """
    }

    /// An expression for an element's text, without direction marks and with single plain spaces.
    private static func plainText(of element: String) -> String {
        #"\#(element).innerText.replace(/[\u2066-\u2069]/g, '').replace(/\s+/g, ' ').trim()"#
    }

    package func texts(of selector: String) async throws -> [String] {
        let all = "[...document.querySelectorAll(\(Self.quoted(selector)))].filter(one => one.checkVisibility())"
        return try await value(of: "\(all).map(one => \(Self.plainText(of: "one")))") as? [String] ?? []
    }

    /// Scrolls to an element, waits until it stands still and nothing covers it, and clicks its middle.
    package func click(_ selector: String, saying text: String = "") async throws {
        for _ in 0..<Self.clickTriesMax {
            try await clickOnce(selector, saying: text)
            // A click that leaves the page ends the script's context.
            if (try? await value(of: "window.clickGuard?.abort(), window.clickMissed")) as? Bool != true { return }
        }
        throw Failure(description: "\(selector) moved away from every click")
    }

    private static let clickTriesMax = 5

    /// The layout can change between aiming and clicking. This script keeps such a click from reaching the page.
    private static let clickGuard = """
        window.clickMissed = false;
        window.clickGuard = new AbortController();
        for (const name of ['mousedown', 'mouseup', 'click']) addEventListener(name, event => {
            clickMissed ||= !event.composedPath().includes(clickTarget);
            if (name === 'click') clickGuard.abort();
            if (!clickMissed) return;
            event.preventDefault();
            event.stopImmediatePropagation();
        }, { capture: true, signal: clickGuard.signal });
        """

    private func clickOnce(_ selector: String, saying text: String) async throws {
        _ = try await value(of: Self.clickGuard + "window.clickPoint = null")
        try await wait(
            until: """
                (target => {
                    if (!target) return false;
                    window.clickTarget = target;
                    const box = target.getClientRects()[0], before = String(window.clickPoint);
                    window.clickPoint = [box.x + box.width / 2, box.y + box.height / 2];
                    if (target.contains(document.elementFromPoint(...clickPoint))) return before === String(clickPoint);
                    target.scrollIntoView({ block: 'center', inline: 'center' });
                    return false;
                })(\(Self.element(selector, saying: text)))
                """)
        guard let point = try await value(of: "clickPoint.map(Math.round)") as? [Int], point.count == 2 else {
            throw Failure(description: "no position for \(selector)")
        }
        for type in ["mousePressed", "mouseReleased"] {
            try await command(
                "Input.dispatchMouseEvent",
                ["type": type, "x": point[0], "y": point[1], "button": "left", "clickCount": 1])
        }
    }

    /// Moves the focus to a field, as the Tab key does, and types over its content.
    package func type(_ text: String, into selector: String) async throws {
        try await wait(until: Self.element(selector))
        _ = try await value(of: "(field => { field.focus(); field.select(); })(\(Self.element(selector)))")
        try await command("Input.insertText", ["text": text])
    }

    /// Presses Enter with the character that makes a form submit.
    package func pressEnter() async throws {
        try await command(
            "Input.dispatchKeyEvent", ["type": "keyDown", "key": "Enter", "text": "\r", "windowsVirtualKeyCode": 13])
        try await command("Input.dispatchKeyEvent", ["type": "keyUp", "key": "Enter"])
    }

    /// Sets a `select` or a date field. The protocol's mouse cannot reach their pop-ups.
    package func choose(_ choice: String, in selector: String) async throws {
        try await wait(
            until: """
                (field => {
                    if (!field) return false;
                    field.value = \(Self.quoted(choice));
                    if (field.value !== \(Self.quoted(choice))) return false;
                    for (const name of ['input', 'change']) field.dispatchEvent(new Event(name, { bubbles: true }));
                    return true;
                })(\(Self.element(selector)))
                """)
    }

    /// Answers the file dialog of the `input` that `selector` names.
    package func pick(file path: String, in selector: String) async throws {
        let found = try await command(
            "Runtime.evaluate", ["expression": "document.querySelector(\(Self.quoted(selector)))"])
        guard let id = (found["result"] as? [String: Any])?["objectId"] else {
            throw Failure(description: "no file field \(selector)")
        }
        try await command("DOM.setFileInputFiles", ["files": [path], "objectId": id])
    }

    /// Returns the name and content of the file that `action` downloads.
    package func download(_ action: () async throws -> Void) async throws -> (name: String, text: String) {
        let folder = try TemporaryFolder()
        try await command("Page.setDownloadBehavior", ["behavior": "allow", "downloadPath": folder.path])
        try await action()
        let deadline = Deadline(in: .seconds(60))
        while !deadline.isPast {
            let names = try FileManager.default.contentsOfDirectory(atPath: folder.path)
            if let name = names.first(where: { !$0.hasSuffix(".crdownload") && !$0.hasPrefix(".") }),
                let bytes = FileManager.default.contents(atPath: folder.file(name)), !bytes.isEmpty
            {
                return (name, String(decoding: bytes, as: UTF8.self))
            }
            _ = try await value(of: "new Promise(resolve => setTimeout(resolve, 50))")
        }
        throw Failure(description: "the page downloaded no file")
    }
}
