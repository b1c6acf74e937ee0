import Telemetry

/// Numbers the heads of a body by their text without the device's name.
///
/// The heads of a fleet differ only in that name, so each pattern is parsed once instead of once per device.
struct HeadPatterns {
    private let hash = NameHash(secret: NameHash.processSecret)
    private let deviceTags: DeviceTags
    private var patterns = NameTable()
    private var pattern: [UInt8] = []
    /// Where the device's name was cut out of `pattern`, and that pattern's number.
    private var last: (cut: Int, number: Int)?

    init(_ rules: TagRules) {
        deviceTags = rules.deviceTags
    }

    /// - Returns: The number of the head's pattern, and its device. Without a device, the pattern is the whole head.
    mutating func number(of head: UnsafeRawBufferPointer) -> (number: Int, device: UnsafeRawBufferPointer?) {
        guard head.count <= LineLimits.headBytesMax, head.isPrintableASCII else { return (whole(head), nil) }
        if let last, let device = device(in: head, cutAt: last.cut) { return (last.number, device) }
        guard let range = deviceRange(in: head) else { return (whole(head), nil) }
        pattern.removeAll(keepingCapacity: true)
        pattern.append(contentsOf: UnsafeRawBufferPointer(rebasing: head[..<range.lowerBound]))
        // No head contains a newline, so a pattern never equals a whole head.
        pattern.append(LineByte.newline)
        pattern.append(contentsOf: UnsafeRawBufferPointer(rebasing: head[range.upperBound...]))
        let number = pattern.withUnsafeBytes { patterns.number(of: $0, hash: hash($0)) }
        last = (range.lowerBound, number)
        return (number, UnsafeRawBufferPointer(rebasing: head[range]))
    }

    private mutating func whole(_ head: UnsafeRawBufferPointer) -> Int { patterns.number(of: head, hash: hash(head)) }

    /// The device of a head that has the last pattern.
    private func device(in head: UnsafeRawBufferPointer, cutAt cut: Int) -> UnsafeRawBufferPointer? {
        let end = head.count - (pattern.count - cut - 1)
        guard end > cut else { return nil }
        let device = UnsafeRawBufferPointer(rebasing: head[cut..<end])
        let isMatch = pattern.withUnsafeBytes {
            NameTable.isEqual(.init(rebasing: $0[..<cut]), .init(rebasing: head[..<cut]))
                && NameTable.isEqual(.init(rebasing: $0[(cut + 1)...]), .init(rebasing: head[end...]))
        }
        let rest = device[LineByte.endOfText(in: device, from: 0)...]
        return isMatch && !rest.contains(where: Self.isMark) ? device : nil
    }

    private static func isMark(_ byte: UInt8) -> Bool {
        byte == LineByte.comma || byte == LineByte.equals || byte == LineByte.backslash
    }

    /// The value of the tag that names the device. Nil if there is none, or the head has an escape or a fault.
    private func deviceRange(in head: UnsafeRawBufferPointer) -> Range<Int>? {
        var choice = DeviceTags.Choice<Range<Int>>()
        var tagStart: Int?
        var equals: Int?
        for index in 0...head.count {
            let byte = index < head.count ? head[index] : LineByte.comma
            guard Self.isMark(byte) else { continue }
            if byte == LineByte.backslash || (byte == LineByte.equals && equals != nil) { return nil }
            if byte == LineByte.equals { equals = index }
            guard byte == LineByte.comma else { continue }
            if let tagStart, let equals, equals + 1 < index {
                let name = UnsafeRawBufferPointer(rebasing: head[tagStart..<equals])
                deviceTags.offer(equals + 1..<index, named: name, to: &choice)
            }
            (tagStart, equals) = (index + 1, nil)
        }
        return choice.tag
    }
}
