package import Core
package import Ports
package import Telemetry
import Transport

/// A new owner's request for the state of slots.
package struct PullCall: Hashable, Sendable, WireValue {
    /// A requested slot and the index of the first state piece to send.
    package struct Want: Hashable, Sendable {
        package let slot: Slot
        package let piece: Int

        package init(_ slot: Slot, from piece: Int = 0) {
            self.slot = slot
            self.piece = piece
        }
    }

    /// The requester. The slots are handed over only to this owner.
    package let owner: Owner
    package let wants: [Want]

    /// Maximum number of slots per call, so that their state (a few hundred KiB) arrives before the timeout.
    package static let slotsMax = 128
    static let piecesMax = 1 << 16

    package init(by owner: Owner, _ wants: [Want]) {
        self.owner = owner
        self.wants = wants
    }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        try owner.encode(into: &writer)
        writer.writeVarint(wants.count)
        for want in wants {
            try want.slot.encode(into: &writer)
            writer.writeVarint(want.piece)
        }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        owner = try Owner(decoding: &reader)
        var wants: [Want] = []
        for _ in 0..<(try reader.readCount(of: "slots", max: Self.slotsMax)) {
            let slot = try Slot(decoding: &reader)
            wants.append(Want(slot, from: try reader.readCount(of: "pieces", max: Self.piecesMax)))
        }
        self.wants = wants
    }
}

/// The slot state that the previous owner hands over.
package struct PullReply: Hashable, Sendable, WireValue {
    package struct SlotTransfer: Hashable, Sendable {
        package let slot: Slot
        /// The pieces that fit in this reply, from the requested one on. Empty with `isWhole` means no state.
        package fileprivate(set) var pieces: [SlotState]
        /// False if the caller must request the remaining pieces.
        package let isWhole: Bool
        package let passedOn: Owner?

        package init(slot: Slot, pieces: [SlotState], isWhole: Bool, passedOn: Owner?) {
            self.slot = slot
            self.pieces = pieces
            self.isWhole = isWhole
            self.passedOn = passedOn
        }
    }

    package let gifts: [SlotTransfer]

    /// Maximum bytes of state per reply. This plus the largest piece still fits in one message.
    static let bytesMax = 4 << 20

    package init(gifts: [SlotTransfer]) {
        self.gifts = gifts
    }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        writer.writeVarint(gifts.count)
        for gift in gifts {
            try gift.slot.encode(into: &writer)
            writer.writeVarint(gift.pieces.count)
            for piece in gift.pieces { try piece.encode(into: &writer) }
            writer.write(gift.isWhole)
            try writer.write(optional: gift.passedOn) { (writer, owner) throws(FormatError) in
                try owner.encode(into: &writer)
            }
        }
        for gift in gifts {
            for piece in gift.pieces { piece.encodeCallOrigins(into: &writer) }
        }
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        var gifts: [SlotTransfer] = []
        for _ in 0..<(try reader.readCount(of: "gifts", max: PullCall.slotsMax)) {
            let slot = try Slot(decoding: &reader)
            var pieces: [SlotState] = []
            for _ in 0..<(try reader.readCount(of: "pieces", max: PullCall.piecesMax)) {
                pieces.append(try SlotState(decoding: &reader))
            }
            let isWhole = try reader.readFlag()
            let passedOn = try reader.readOptional { (reader) throws(FormatError) in try Owner(decoding: &reader) }
            gifts.append(SlotTransfer(slot: slot, pieces: pieces, isWhole: isWhole, passedOn: passedOn))
        }
        for gift in gifts.indices {
            for piece in gifts[gift].pieces.indices { try gifts[gift].pieces[piece].readCallOrigins(&reader) }
        }
        self.gifts = gifts
    }
}

/// A previous owner's notice to the new owner that it still holds state for these slots.
package struct OfferCall: Hashable, Sendable, WireValue {
    package let owner: Owner
    package let slots: SlotSet

    package init(by owner: Owner, _ slots: SlotSet) {
        self.owner = owner
        self.slots = slots
    }

    package func encode(into writer: inout ByteWriter) throws(FormatError) {
        try owner.encode(into: &writer)
        try slots.encode(into: &writer)
    }

    package init(decoding reader: inout ByteReader) throws(FormatError) {
        owner = try Owner(decoding: &reader)
        slots = try SlotSet(decoding: &reader)
    }
}
