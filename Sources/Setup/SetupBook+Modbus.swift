import Gate
package import Ports

/// Keeps the Modbus links of the set-up.
extension SetupBook: SourceSetup {
    /// Maximum size of all maps together. Each change of the set-up writes them, a sign-in too.
    package static let mapsBytesMax = 2 << 20
    private static let auditedLinksMax = 5

    package var modbusLinks: [ModbusEntry] { setup.modbusLinks }

    /// Adds the links of a map, or replaces those of the same ids.
    package func putLinks(_ map: [UInt8], checkedBy modbus: any ModbusControl, by author: String)
        async throws(SetupError)
    {
        try await change(by: author) { setup throws(SetupError) in
            let new = try modbus.entries(in: map, beside: setup.modbusLinks).map {
                Setup.Link(address: $0.id, map: $0.map)
            }
            let ids = Set(new.map(\.address))
            setup.links = (setup.links.filter { !ids.contains($0.address) } + new).sorted {
                $0.address < $1.address
            }
            try setup.checkSizeOfMaps()
            let named =
                new.count <= Self.auditedLinksMax ? new.map(\.address).joined(separator: ", ") : "\(new.count) links"
            return "set the Modbus map of \(named)"
        }
    }

    package func removeLink(_ id: String, by author: String) async throws(SetupError) {
        try await change(by: author) { setup throws(SetupError) in
            guard let index = setup.links.firstIndex(where: { $0.address == id }) else {
                throw .unknown("no link that was set up here has this id: /modbus/links lists them")
            }
            setup.links.remove(at: index)
            return "removed the Modbus link \(id)"
        }
    }
}

extension Setup {
    func checkSizeOfMaps() throws(SetupError) {
        guard links.reduce(0, { $0 + $1.map.utf8.count }) <= SetupBook.mapsBytesMax else {
            throw .conflict(
                "the maps would exceed \(SetupBook.mapsBytesMax >> 20) MiB: give large ones to the nodes with --modbus")
        }
    }

    package var modbusLinks: [ModbusEntry] { links.map { ModbusEntry(id: $0.address, map: $0.map) } }
}
