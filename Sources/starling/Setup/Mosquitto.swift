import Foundation
import Platform
import Ports
import Telemetry

/// Sets Debian's mosquitto up as the broker of a node (docs/send/mqtt.md).
struct Mosquitto {
    static let installed = "/etc/mosquitto"
    private static let port = 1_883
    private static let passwordBytes = 12
    private static let fileBytesMax = 1 << 20

    let folder: String

    /// Prints how devices log in.
    /// - Returns: The address for the node's `--mqtt`.
    func setUp(at host: String, isNetworked: Bool) throws -> String {
        let (parts, passwords) = (folder + "/conf.d", folder + "/starling.passwords")
        if folder == Self.installed, !FileManager.default.fileExists(atPath: parts) {
            StandardError.put("Installing mosquitto.")
            try Program.run(
                "apt-get", ["install", "-y", "mosquitto"], of: "mosquitto by hand",
                environment: ["DEBIAN_FRONTEND": "noninteractive"])
        }
        try refuseListeners(in: parts)
        let (own, devices) = (Self.password(), Self.password())
        // Hashing a file keeps the passwords off a command line.
        try DurableFile.write("starling:\(own)\ndevices:\(devices)\n", to: passwords)
        try Program.run("mosquitto_passwd", ["-U", passwords], of: "mosquitto")
        try DurableFile.write(try text(of: passwords), to: passwords, mode: 0o640, group: Services.group("mosquitto"))
        try DurableFile.write(
            """
            # Written by 'starling setup'.
            listener \(Self.port)\(isNetworked ? "" : " 127.0.0.1")
            allow_anonymous false
            password_file \(passwords)
            # The broker keeps the messages while no node reads them.
            persistence true
            autosave_on_changes true
            autosave_interval 100
            max_queued_messages 100000
            queue_qos0_messages true

            """, to: parts + "/starling.conf", mode: 0o644)
        try Services.restart("mosquitto", isInstalled: folder == Self.installed)
        StandardError.put(
            "\nDevices reach the broker at \(host):\(Self.port) as the user devices, with the password \(devices). Write it "
                + "down: it is not shown again. MQTT is not encrypted.\n")
        return "mqtt://starling:\(own)@127.0.0.1:\(Self.port)"
    }

    /// A broker that somebody has set up may have clients, which new passwords would lock out.
    private func refuseListeners(in parts: String) throws {
        let names = try FileManager.default.contentsOfDirectory(atPath: parts).filter {
            $0.hasSuffix(".conf") && $0 != "starling.conf"
        }
        for path in names.map({ parts + "/" + $0 }) + [folder + "/mosquitto.conf"]
        where FileManager.default.fileExists(atPath: path) {
            let words = try text(of: path).split(whereSeparator: \.isNewline).map {
                $0.split(whereSeparator: \.isWhitespace).first
            }
            guard !words.contains(where: { ["listener", "port", "password_file", "allow_anonymous"].contains($0) })
            else {
                throw Failure(
                    "\(path) sets mosquitto up already. Put its address into the node's settings, as "
                        + "STARLING_MQTT=mqtt://user:password@127.0.0.1, and run this command again")
            }
        }
    }

    private func text(of path: String) throws -> String {
        String(decoding: try SmallFile.read(path, bytesMax: Self.fileBytesMax), as: UTF8.self)
    }

    private static func password() -> String {
        HexText.text(of: (0..<passwordBytes).map { _ in UInt8.random(in: .min ... .max) })
    }
}
