extension String {
    /// At most that many bytes of UTF-8, which is never fewer than a service counts. A cut text ends with `…`.
    package func cut(toBytes bytesMax: Int) -> String {
        guard utf8.count > bytesMax else { return self }
        var room = bytesMax - "…".utf8.count
        return String(
            String.UnicodeScalarView(
                unicodeScalars.prefix { scalar in
                    room -= UTF8.width(scalar)
                    return room >= 0
                })) + "…"
    }
}
