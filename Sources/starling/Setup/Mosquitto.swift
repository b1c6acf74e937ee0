import Foundation
import Platform
import Ports
import Telemetry

/// Sets Debian's mosquitto up as the broker of a node (docs/send/mqtt.md).
struct Mosquitto {
    static let installed = "/etc/mosquitto"
    private static let port = MosquittoSettings.port
    private static let passwordBytes = 12
    private static let fileBytesMax = 1 << 20

    let folder: String

    private var path: String { folder + "/conf.d/starling.conf" }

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
        let settings = MosquittoSettings(passwordFile: passwords, isNetworked: isNetworked)
        try DurableFile.write(settings.text, to: path, mode: 0o644)
        try Services.restart("mosquitto", isInstalled: folder == Self.installed)
        StandardError.put(
            "\nDevices reach the broker at \(host):\(Self.port) as the user devices, with the password \(devices). Write it "
                + "down: it is not shown again. MQTT is not encrypted.\n")
        return "mqtt://starling:\(own)@127.0.0.1:\(Self.port)"
    }

    /// Brings the broker of an earlier run up to date, if there is one. Its clients stay connected.
    func upgrade() throws {
        guard let old = try settings(), old.upgraded != old else { return }
        try SetupFiles.replace(path, with: old.upgraded.text)
        StandardError.put(
            "Updated the settings for queues and saving in \(path). A broker that is killed loses what it has queued since "
                + "its last save; see 'The broker' on the manual's page about MQTT.")
        try Services.reload("mosquitto", isInstalled: folder == Self.installed)
    }

    /// Lets other machines reach the broker of an earlier run, or says that they cannot. The passwords stay.
    /// - Parameter isWanted: Asked only if the broker is closed to them, and can be opened.
    func open(at host: String, if isWanted: () -> Bool) throws {
        guard let old = try settings(), old.isLocal else { return }
        let closed = "Only this machine can reach the broker. To change that,"
        guard let new = old.opened else {
            return StandardError.put(
                "\n\(closed) edit the listener in \(path), which was changed by hand, and restart mosquitto.\n")
        }
        guard isWanted() else { return StandardError.put("\n\(closed) run this command with --network --broker.\n") }
        try SetupFiles.replace(path, with: new.text)
        try Services.restart("mosquitto", isInstalled: folder == Self.installed)
        StandardError.put(
            "\nDevices now reach the broker at \(host):\(Self.port), with the same password. MQTT is not encrypted.\n")
    }

    private func settings() throws -> MosquittoSettings? {
        FileManager.default.fileExists(atPath: path) ? MosquittoSettings(text: try text(of: path)) : nil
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
