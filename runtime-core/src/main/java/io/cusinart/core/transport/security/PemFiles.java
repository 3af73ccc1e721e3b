package io.cusinart.core.transport.security;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.support.text.TextDecoder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The contents of the three files of an identity. Immutable, with equality by contents.
 *
 * @param directory the directory of the files
 * @param chain the certificate, followed by intermediate ones
 * @param key the private key
 * @param authority the certificates of the trusted authority: usually one, but several while one is
 *     being replaced by another
 */
record PemFiles(Path directory, String chain, String key, String authority) {

  private static final long MAX_BYTES = 1 << 20;

  private static final Set<PosixFilePermission> OTHERS_PERMISSIONS =
      Set.of(
          PosixFilePermission.OTHERS_READ,
          PosixFilePermission.OTHERS_WRITE,
          PosixFilePermission.OTHERS_EXECUTE);

  /** The names of these files in the secrets of Kubernetes and cert-manager. */
  private static final Map<String, String> NAMES_IN_SECRETS =
      Map.of(
          TlsIdentity.CERTIFICATE_FILE, "tls.crt",
          TlsIdentity.KEY_FILE, "tls.key",
          TlsIdentity.AUTHORITY_FILE, "ca.crt");

  /**
   * A symbolic link to the current files, which every volume of Kubernetes for a secret contains.
   */
  private static final String LINK_IN_SECRETS = "..data";

  private static final int MAX_READS = 5;

  /**
   * Reads the files. If they change in the meantime, reads them again, so that all three belong
   * together.
   *
   * @throws RuntimeFailure.Invalid if a file cannot be read, or every user of the machine may read
   *     the key
   */
  static PemFiles read(Path directory) {
    PemFiles last = readOnce(directory);
    for (int i = 1; i < MAX_READS; i++) {
      PemFiles next = readOnce(directory);
      if (next.equals(last)) {
        return next;
      }
      last = next;
    }
    return last;
  }

  private static PemFiles readOnce(Path directory) {
    String chain = text(find(directory, TlsIdentity.CERTIFICATE_FILE));
    Path key = find(directory, TlsIdentity.KEY_FILE);
    String keyText = text(key);
    requirePrivateKeyFile(key);
    return new PemFiles(
        directory, chain, keyText, text(find(directory, TlsIdentity.AUTHORITY_FILE)));
  }

  /**
   * Finds the file with this content: under its usual name, under its name in a secret, or combined
   * with the other one, since some programs write key and certificates into one file.
   */
  static Path find(Path directory, String name) {
    Path own = directory.resolve(name);
    Path inSecret = directory.resolve(NAMES_IN_SECRETS.getOrDefault(name, name));
    if (Files.exists(own)) {
      return own;
    }
    return Files.exists(inSecret) ? inSecret : findCombined(directory, name).orElse(own);
  }

  private static Optional<Path> findCombined(Path directory, String missing) {
    return switch (missing) {
      case TlsIdentity.KEY_FILE ->
          ifContains(directory.resolve(TlsIdentity.CERTIFICATE_FILE), PemBlock::isKey);
      case TlsIdentity.CERTIFICATE_FILE ->
          ifContains(directory.resolve(TlsIdentity.KEY_FILE), PemBlock::isCertificate);
      default -> Optional.empty();
    };
  }

  private static Optional<Path> ifContains(Path file, Predicate<PemBlock> wanted) {
    return Files.exists(file) && PemBlock.read(text(file)).stream().anyMatch(wanted)
        ? Optional.of(file)
        : Optional.empty();
  }

  private static String text(Path file) {
    try {
      if (Files.size(file) > MAX_BYTES) {
        throw new RuntimeFailure.Invalid(
            "%s has more than %d bytes and so is not a certificate or key; `cusinart ca issue` makes one"
                .formatted(file, MAX_BYTES));
      }
      return TextDecoder.decode(
          file.toString(), Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
    } catch (IOException broken) {
      throw unreadable(file, broken);
    }
  }

  static RuntimeFailure.Invalid unreadable(Path file, IOException broken) {
    return new RuntimeFailure.Invalid(
        switch (broken) {
          case NoSuchFileException _ ->
              "%s is missing; `cusinart ca issue` makes it, and cusinart.tls.directory names its directory"
                  .formatted(file);
          case AccessDeniedException _ ->
              "%s is not readable for user [%s]; change its owner (chown) or let its group read it"
                  .formatted(file, System.getProperty("user.name", "?"));
          default -> "%s cannot be read: %s".formatted(file, broken);
        });
  }

  /**
   * Rejects a key that every user of the machine can read, rather than logging a warning that is
   * easily overlooked. The group may read it, since containers get their secrets that way.
   */
  private static void requirePrivateKeyFile(Path key) {
    try {
      Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(key);
      if (permissions.stream().anyMatch(OTHERS_PERMISSIONS::contains)) {
        throw new RuntimeFailure.Invalid(
            "%s is open to every user of this machine (%s); %s, and issue a new one if others use the machine"
                .formatted(key, PosixFilePermissions.toString(permissions), cureFor(key)));
      }
    } catch (UnsupportedOperationException _) {
      // The file system has no POSIX permissions, so there is nothing to check.
    } catch (IOException broken) {
      throw unreadable(key, broken);
    }
  }

  /**
   * Returns advice on how to restrict the permissions. For a Kubernetes secret, they are set in the
   * definition of the volume.
   */
  private static String cureFor(Path key) {
    return Files.exists(key.resolveSibling(LINK_IN_SECRETS))
        ? "set `defaultMode: 0440` at the volume of the secret and `fsGroup` in the pod's securityContext"
        : "chmod 600 it";
  }

  /** Omits the contents, which include the private key. */
  @Override
  public String toString() {
    return "PemFiles[" + directory + "]";
  }
}
