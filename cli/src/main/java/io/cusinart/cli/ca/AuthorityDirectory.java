package io.cusinart.cli.ca;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.ca.Certificates.Issued;
import io.cusinart.core.storage.datadir.DiskFailure;
import io.cusinart.core.support.text.ShellWords;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A directory with the key of a certificate authority and one subdirectory for each certificate
 * that it has issued. Not thread-safe.
 *
 * <pre>
 *   DIR/authority.pem       the certificate that nodes trust
 *   DIR/authority-key.pem   the key; anyone with it can issue certificates: keep it off the nodes
 *   DIR/NAME/               all files that node NAME needs, and no others
 *       certificate.pem, key.pem, authority.pem
 * </pre>
 */
public final class AuthorityDirectory {

  static final String KEY_FILE = "authority-key.pem";

  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rw-------");
  private static final Set<PosixFilePermission> READABLE =
      PosixFilePermissions.fromString("rw-r--r--");
  private static final Set<PosixFilePermission> OWNER_DIRECTORY =
      PosixFilePermissions.fromString("rwx------");
  private static final Pattern KEY =
      Pattern.compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END PRIVATE KEY-----");

  private final Path directory;
  private final Issued authority;

  private AuthorityDirectory(Path directory, Issued authority) {
    this.directory = directory;
    this.authority = authority;
  }

  /**
   * Creates an authority.
   *
   * @param overwrite whether to replace an existing one
   * @throws RuntimeFailure.Invalid if there is one and {@code overwrite} is false
   * @throws UncheckedIOException if the files cannot be written
   */
  static AuthorityDirectory create(
      Path directory, String name, Duration validity, Instant now, boolean overwrite) {
    Path certificate = directory.resolve(TlsIdentity.AUTHORITY_FILE);
    Path key = directory.resolve(KEY_FILE);
    refuseToReplace(overwrite, certificate, "all its nodes would need new certificates");
    refuseToReplace(overwrite, key, "all its nodes would need new certificates");
    Issued created = Certificates.authority(name, validity, now);
    createDirectory(directory);
    write(
        List.of(
            new TextFile(key, pemOfKey(created), OWNER_ONLY),
            new TextFile(certificate, pem(created.certificate()), READABLE)));
    return new AuthorityDirectory(directory, created);
  }

  /** Creates a short-lived authority for a demonstration. */
  public static AuthorityDirectory createTemporary(Path directory, Duration validity) {
    return create(directory, "cusinart demo", validity, Instant.now(), false);
  }

  /**
   * Opens an existing authority.
   *
   * @throws RuntimeFailure.Invalid if there is none, or its files are damaged
   */
  static AuthorityDirectory open(Path directory) {
    Path key = directory.resolve(KEY_FILE);
    Path file = directory.resolve(TlsIdentity.AUTHORITY_FILE);
    if (!Files.exists(key) || !Files.exists(file)) {
      throw new RuntimeFailure.Invalid(
          "there is no authority in %s; `cusinart ca init --dir %s` creates one"
              .formatted(directory, ShellWords.quote(directory)));
    }
    Matcher found = KEY.matcher(read(key));
    try (InputStream in = Files.newInputStream(file)) {
      var certificate =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
      if (found.find()) {
        byte[] bytes = Base64.getMimeDecoder().decode(found.group(1));
        var secret = KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(bytes));
        return new AuthorityDirectory(directory, new Issued(certificate, secret));
      }
    } catch (GeneralSecurityException | IllegalArgumentException _) {
      // The failure is reported below, like a file without a key.
    } catch (IOException broken) {
      throw failure("cannot be read", file, broken);
    }
    throw new RuntimeFailure.Invalid(
        "%s and %s are not an authority made by `cusinart ca init`; restore them from a backup"
            .formatted(file, key));
  }

  /**
   * Issues a certificate and writes it to the subdirectory of its name.
   *
   * @param overwrite whether to replace an existing one
   * @return the subdirectory
   * @throws RuntimeFailure.Invalid if there is one and {@code overwrite} is false, or if it would
   *     outlive the authority
   * @throws UncheckedIOException if the files cannot be written
   */
  Path issue(CertificateRequest request, Instant now, boolean overwrite) {
    Path folder = directory.resolve(request.name().value());
    Path certificate = folder.resolve(TlsIdentity.CERTIFICATE_FILE);
    Path key = folder.resolve(TlsIdentity.KEY_FILE);
    refuseToReplace(overwrite, certificate, "its node reads the new one within seconds");
    refuseToReplace(overwrite, key, "its node reads the new one within seconds");
    Instant end = authority.certificate().getNotAfter().toInstant();
    if (now.plus(request.validity()).isAfter(end)) {
      throw new RuntimeFailure.Invalid(
          "--days %d would outlive the authority, which expires at %s; choose fewer days, or create a new authority"
              .formatted(request.validity().toDays(), end));
    }
    Issued issued = Certificates.issue(authority, request, now);
    createDirectory(folder);
    Path trusted = folder.resolve(TlsIdentity.AUTHORITY_FILE);
    write(
        List.of(
            new TextFile(trusted, pem(authority.certificate()), READABLE),
            new TextFile(key, pemOfKey(issued), OWNER_ONLY),
            new TextFile(certificate, pem(issued.certificate()), READABLE)));
    return folder;
  }

  /** Issues a certificate for a node on this machine. */
  public Path issueLocal(String name, Duration validity) {
    var node = new io.cusinart.api.NodeId(name);
    return issue(CertificateRequest.of(node, Set.of(), Set.of(), validity), Instant.now(), false);
  }

  X509Certificate certificate() {
    return authority.certificate();
  }

  private static void refuseToReplace(boolean overwrite, Path file, String consequence) {
    if (!overwrite && Files.exists(file)) {
      throw new RuntimeFailure.Invalid(
          "%s already exists; --force replaces it: %s".formatted(file, consequence));
    }
  }

  static void createDirectory(Path created) {
    try {
      Files.createDirectories(created, PosixFilePermissions.asFileAttribute(OWNER_DIRECTORY));
    } catch (IOException broken) {
      throw failure("cannot be created", created, broken);
    }
  }

  record TextFile(Path file, String text, Set<PosixFilePermission> permissions) {
    static TextFile secret(Path file, String text) {
      return new TextFile(file, text, OWNER_ONLY);
    }
  }

  /**
   * Writes temporary files first and then moves each one into place atomically. A node that reads a
   * file meanwhile sees the old or the new content, and a full disk does not leave a key without
   * its certificate.
   */
  static void write(List<TextFile> files) {
    Map<Path, Path> written = new LinkedHashMap<>();
    try {
      for (TextFile each : files) {
        written.put(writeTemporary(each), each.file());
      }
      for (Map.Entry<Path, Path> each : written.entrySet()) {
        Files.move(
            each.getKey(),
            each.getValue(),
            StandardCopyOption.ATOMIC_MOVE,
            StandardCopyOption.REPLACE_EXISTING);
      }
    } catch (IOException broken) {
      written.keySet().forEach(AuthorityDirectory::remove);
      throw failure("cannot be written", files.getFirst().file(), broken);
    }
  }

  private static Path writeTemporary(TextFile file) throws IOException {
    Path temporary =
        Files.createTempFile(
            file.file().toAbsolutePath().getParent(),
            "." + file.file().getFileName(),
            "",
            PosixFilePermissions.asFileAttribute(OWNER_ONLY));
    try {
      Files.writeString(temporary, file.text(), StandardCharsets.UTF_8);
      Files.setPosixFilePermissions(temporary, file.permissions());
      return temporary;
    } catch (IOException broken) {
      remove(temporary);
      throw broken;
    }
  }

  private static void remove(Path temporary) {
    try {
      Files.deleteIfExists(temporary);
    } catch (IOException _) {
      // The caller reports the original failure.
    }
  }

  static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException broken) {
      throw failure("cannot be read", file, broken);
    }
  }

  private static UncheckedIOException failure(String problem, Path file, IOException broken) {
    return new UncheckedIOException(
        "%s %s: %s".formatted(file, problem, DiskFailure.of(broken, file.toAbsolutePath()).text()),
        broken);
  }

  private static String pem(X509Certificate certificate) {
    try {
      return pem("CERTIFICATE", certificate.getEncoded());
    } catch (CertificateEncodingException impossible) {
      throw new IllegalStateException("the certificate cannot be encoded", impossible);
    }
  }

  private static String pemOfKey(Issued issued) {
    return pem("PRIVATE KEY", issued.key().getEncoded());
  }

  static String pem(String type, byte[] bytes) {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(type, text, type);
  }
}
