import Foundation
import Node
import Plant
import Platform
import Ports
import Setup

/// Builds a node's copy of the set-up, and chooses the keys that encrypt its secrets.
enum SetupAssembly {
    private static let secretName = "starling.secret"
    private static let secretBytesMax = 1_024

    static func book(
        _ settings: NodeSettings, _ options: SettingSwitch, plant: any PlantService, receivers: Receivers,
        broker: any BrokerControl
    ) -> SetupBook {
        SetupBook(
            plant: plant, receivers: receivers, broker: broker, keys: keys(settings), settings: options,
            removedPath: settings.dataDirectory + "/removed-receivers", ofFlags: receivers.fixedEntries)
    }

    /// Nodes on several machines share the cluster key. Those of one machine may have none, and share a file instead.
    /// That file still opens what was sealed before the flock got a cluster key.
    private static func keys(_ settings: NodeSettings) -> SetupKeys {
        let shared = settings.clusterKeys.compactMap { key(inBase64: $0.revealed) }
        let path = secretFolder(settings) + "/" + secretName
        return SetupKeys { use in
            if use == .sealing, !shared.isEmpty { return shared }
            if use == .sealing, !FileManager.default.fileExists(atPath: path) {
                let new = Data((0..<SecretKey.bytesCount).map { _ in UInt8.random(in: .min ... .max) })
                try DurableFile.write(new.base64EncodedString() + "\n", to: path, replaces: false)
            }
            let text = (try? SmallFile.read(path, bytesMax: secretBytesMax)).map { String(decoding: $0, as: UTF8.self) }
            let keys = shared + [text.flatMap(key)].compactMap(\.self)
            guard use == .opening || !keys.isEmpty else { throw Failure("\(path) holds no key; remove it") }
            return keys
        }
    }

    private static func key(inBase64 text: String) -> SecretKey? {
        guard let bytes = Data(base64Encoded: text.trimmingCharacters(in: .whitespacesAndNewlines)),
            bytes.count == SecretKey.bytesCount
        else { return nil }
        return SecretKey(Array(bytes)).derived(info: "starling set-up")
    }

    /// The folder of the embedded store, or else the one above the data folder if the node may write there.
    private static func secretFolder(_ settings: NodeSettings) -> String {
        func folder(of path: String) -> String { URL(filePath: path).standardized.deletingLastPathComponent().path }
        if case .sqlite(let path) = settings.store { return folder(of: path) }
        let above = folder(of: settings.dataDirectory)
        return above != "/" && FileManager.default.isWritableFile(atPath: above) ? above : settings.dataDirectory
    }
}
