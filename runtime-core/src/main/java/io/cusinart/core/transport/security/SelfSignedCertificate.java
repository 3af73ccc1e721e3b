package io.cusinart.core.transport.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Creates a certificate that is its own authority. The JDK has no API for that, so this runs its
 * {@code keytool}, which spares programs a library for cryptography. Stateless; methods block.
 */
final class SelfSignedCertificate {
  private static final String ALIAS = "owner";

  /** The tool insists on a password. It protects nothing, because the folder is private. */
  private static final String PASSWORD = "unused";

  private static final String OPTIONS =
      "-genkeypair -keyalg EC -groupname secp256r1 -startdate -7d -validity 36500 -alias %s -storetype PKCS12 -storepass %s"
          .formatted(ALIAS, PASSWORD);

  private static final int TIMEOUT_MINUTES = 2;

  private SelfSignedCertificate() {}

  /** Writes the three files of a {@link TlsIdentity} into a private folder. */
  static void writeTo(Path folder, String subject) throws IOException {
    Path file = folder.resolve("store.p12");
    runKeytool(file, subject);
    try {
      KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
      String certificate = toPem("CERTIFICATE", store.getCertificate(ALIAS).getEncoded());
      Files.writeString(folder.resolve(TlsIdentity.CERTIFICATE_FILE), certificate);
      Files.writeString(folder.resolve(TlsIdentity.AUTHORITY_FILE), certificate);
      // Only its owner can read a temporary file.
      Path key = Files.createTempFile(folder, "key", "");
      Files.writeString(
          key, toPem("PRIVATE KEY", store.getKey(ALIAS, PASSWORD.toCharArray()).getEncoded()));
      Files.move(key, folder.resolve(TlsIdentity.KEY_FILE));
    } catch (GeneralSecurityException unreadable) {
      throw new IOException(unreadable);
    }
    Files.delete(file);
  }

  private static void runKeytool(Path store, String subject) throws IOException {
    var words = new ArrayList<String>();
    words.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    words.addAll(List.of(OPTIONS.split(" ", -1)));
    words.addAll(List.of("-dname", subject, "-keystore", store.toString()));
    var command = new ProcessBuilder(words).redirectErrorStream(true);
    // These may name this JVM's agents and their ports.
    command.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "_JAVA_OPTIONS"));
    Process tool = command.start();
    try {
      if (!tool.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
        throw new IOException("keytool has not ended within " + TIMEOUT_MINUTES + " minutes");
      }
      if (tool.exitValue() != 0) {
        String output = new String(tool.getInputStream().readAllBytes(), UTF_8);
        throw new IOException("keytool has failed: " + output.lines().findFirst().orElse(""));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the wait for keytool was interrupted");
    } finally {
      tool.destroyForcibly();
    }
  }

  private static String toPem(String type, byte[] bytes) {
    return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
        .formatted(type, Base64.getMimeEncoder().encodeToString(bytes));
  }
}
