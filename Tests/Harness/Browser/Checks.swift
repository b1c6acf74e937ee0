extension Browser {
    /// Runs a unit test of the open dashboard's modules. The script imports them from `folder`, and calls
    /// `check(what, holds)` and `same(actual, expected)`.
    package func failedChecks(of script: String) async throws -> [String] {
        let wrong = try await value(
            of: #"""
                (async () => {
                    const folder = document.querySelector('script[src$="/app.js"]').src.replace('app.js', '');
                    const wrong = [];
                    const check = (what, holds) => { if (!holds) wrong.push(what); };
                    const same = (actual, expected) =>
                        check(`"${actual}" is not "${expected}"`, String(actual).replace(/\s/g, ' ') === String(expected));
                    \#(script)
                    return wrong;
                })()
                """#)
        return wrong as? [String] ?? ["the script did not run"]
    }
}
