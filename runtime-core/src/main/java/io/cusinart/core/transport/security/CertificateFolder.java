package io.cusinart.core.transport.security;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The two places of an {@link OwnerCertificate}. Immutable; methods block.
 *
 * @param inHome the folder among the user's state
 * @param temporary the folder of a user who has no writable home, like that of many containers
 */
record CertificateFolder(Path inHome, Path temporary) {

  /** Returns the places of the current user. */
  static CertificateFolder ofUser() {
    // In a user namespace, the JDK reports the home of the account that has the mapped ID.
    Path home = variable("HOME").orElseGet(() -> Path.of(System.getProperty("user.home", "")));
    String user = System.getProperty("user.name", "").replaceAll("\\W", "_");
    return new CertificateFolder(
        variable("XDG_STATE_HOME")
            .orElseGet(() -> home.resolve(".local", "state"))
            .resolve("cusinart", "certificate")
            .toAbsolutePath(),
        Path.of(System.getProperty("java.io.tmpdir"), "cusinart-certificate-" + user));
  }

  private static Optional<Path> variable(String name) {
    return Optional.ofNullable(System.getenv(name)).map(Path::of).filter(Path::isAbsolute);
  }

  /** Returns the folder that has the certificate, unless another account could know its key. */
  Optional<Path> find() {
    return Stream.of(inHome, temporary).filter(CertificateFolder::isPrivate).findFirst();
  }

  /**
   * Returns the folder, and creates it if there is none. Several processes may do that at once.
   *
   * @throws RuntimeFailure.Invalid if that is impossible
   */
  Path findOrCreate() {
    return find().orElseGet(() -> create(hasOwnHome() ? inHome : temporary));
  }

  /** Under sudo, the home may be that of another user, who could not use what root creates. */
  private boolean hasOwnHome() {
    Path existing = inHome.getParent();
    while (existing != null && !Files.exists(existing)) {
      existing = existing.getParent();
    }
    return existing != null
        && Files.isDirectory(existing)
        && Files.isWritable(existing)
        && isOwn(existing);
  }

  private Path create(Path folder) {
    String problem = "it is not private to your account";
    try {
      Path draft =
          Files.createTempDirectory(
              Files.createDirectories(folder.resolveSibling("")), "cusinart-new-certificate");
      try {
        SelfSignedCertificate.writeTo(draft, PeerIdentity.OWNER_SUBJECT);
        Files.move(draft, folder, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        deleteIfLeft(draft);
      }
    } catch (IOException failed) {
      // Another process may have been faster.
      problem = Files.exists(folder) ? problem : failed.toString();
    }
    String why = problem;
    return find()
        .orElseThrow(() ->
            new RuntimeFailure.Invalid(
                "accounts cannot be checked here, and %s cannot hold your certificate: %s; set XDG_STATE_HOME to a folder of yours, or admit everybody with \"*\" in %s"
                    .formatted(folder, why, AllowedAccounts.SETTING)));
  }

  private static void deleteIfLeft(Path draft) throws IOException {
    if (Files.exists(draft)) {
      List<Path> files;
      try (Stream<Path> listed = Files.list(draft)) {
        files = listed.toList();
      }
      for (Path file : files) {
        Files.delete(file);
      }
      Files.delete(draft);
    }
  }

  /** All unmapped accounts of a user namespace look alike, but only one can read the folder. */
  private static boolean isPrivate(Path folder) {
    try {
      return Files.isDirectory(folder, NOFOLLOW_LINKS)
          && Files.isReadable(folder)
          && isOwn(folder)
          && PosixFilePermissions.toString(Files.getPosixFilePermissions(folder))
              .endsWith("------");
    } catch (UnsupportedOperationException _) {
      return true; // On Windows, both places are in the user's profile.
    } catch (IOException _) {
      return false;
    }
  }

  private static boolean isOwn(Path file) {
    try {
      Path probe = Files.createTempFile("cusinart-owner", "");
      UserPrincipal own = Files.getOwner(probe);
      Files.delete(probe);
      return Files.getOwner(file).equals(own);
    } catch (IOException _) {
      return false;
    }
  }
}
