import Foundation
import Platform

/// A private file that gets its name only when it is complete and on disk, so a failure leaves no partial backup.
final class StagedFile {
    static let ending = ".partial"

    let path: String
    private let destination: String
    private let folder: String
    private let descriptor: Int32

    init(for destination: String) throws {
        self.destination = destination
        folder = URL(filePath: destination).deletingLastPathComponent().path
        // SQLite would take a relative path that starts with `file:` for a URL.
        path = "\(URL(filePath: destination).path).\(getpid())\(Self.ending)"
        descriptor = open(path, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw Self.failure("cannot write to \(folder)") }
    }

    deinit {
        close(descriptor)
        unlink(path)
    }

    /// Lets the nodes' user open a store that root restores.
    func giveToOwnerOfFolder() throws {
        var status = stat()
        guard geteuid() == 0, stat(folder, &status) == 0 else { return }
        guard fchown(descriptor, status.st_uid, status.st_gid) == 0 else {
            throw Self.failure("cannot give \(path) to the owner of its folder")
        }
    }

    func publish() throws {
        guard fsync(descriptor) == 0, rename(path, destination) == 0 else {
            throw Self.failure("cannot write \(destination)")
        }
        let number = FolderSync.sync(folder)
        guard number == 0 else { throw Self.failure("cannot sync \(folder)", number) }
    }

    private static func failure(_ what: String, _ number: Int32 = errno) -> Failure {
        Failure("\(what): \(String(cString: strerror(number)))")
    }
}
