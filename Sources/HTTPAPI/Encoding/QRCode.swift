import CPages

enum QRCode {
    /// The code's modules row by row, `1` for dark and `0` for light, without the margin.
    /// - Returns: No rows if the text is too long for a code.
    static func rows(of text: String) -> [String] {
        let (smallestVersion, keepsCase): (Int32, Int32) = (0, 1)
        guard let code = QRcode_encodeString(text, smallestVersion, QR_ECLEVEL_M, QR_MODE_8, keepsCase) else {
            return []
        }
        defer { QRcode_free(code) }
        let width = Int(code.pointee.width)
        // Only the lowest bit of a module's byte is its colour.
        return (0..<width).map { row in
            String((0..<width).map { code.pointee.data[row * width + $0] & 1 == 1 ? "1" : "0" })
        }
    }
}
