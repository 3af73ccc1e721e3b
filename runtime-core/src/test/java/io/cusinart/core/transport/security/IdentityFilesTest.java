package io.cusinart.core.transport.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.transport.security.TestAuthority.Issued;
import io.cusinart.core.transport.security.TestAuthority.Order;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.time.InstantSource;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The formats in which keys and certificates are commonly saved are all accepted. */
final class IdentityFilesTest {

  private final TestAuthority authority = TestAuthority.create("ours");
  private final Issued issued = authority.issue(Order.of("a"));

  @TempDir private Path directory;
  private Path chain;
  private Path key;

  @BeforeEach
  void write() {
    authority.write(directory, issued);
    chain = directory.resolve("certificate.pem");
    key = directory.resolve("key.pem");
  }

  private void assertLoaded(Issued own) {
    TlsIdentity identity = TlsIdentity.load(directory, InstantSource.system());
    String alias = identity.keys().chooseEngineServerAlias("EC", null, identity.serverEngine());

    assertThat(identity.keys().getPrivateKey(alias)).isEqualTo(own.key());
    assertThat(identity.keys().getCertificateChain(alias)[0]).isEqualTo(own.certificate());
  }

  /** Returns the key in its original format, without the wrapping of PKCS#8. */
  private static byte[] unwrapped(PrivateKey key) throws IOException {
    return PrivateKeyInfo.getInstance(key.getEncoded())
        .parsePrivateKey()
        .toASN1Primitive()
        .getEncoded();
  }

  private static String pem(Issued each) throws Exception {
    return TestAuthority.pem("CERTIFICATE", each.certificate().getEncoded());
  }

  @Test
  void keyInSec1FormatIsRead() throws Exception {
    // As `openssl ecparam -genkey` writes it, with the parameters of the curve first.
    Files.writeString(
        key,
        TestAuthority.pem("EC PARAMETERS", new byte[] {6, 1, 1})
            + TestAuthority.pem("EC PRIVATE KEY", unwrapped(issued.key())));

    assertLoaded(issued);
  }

  @Test
  void keyInPkcs1FormatIsRead() throws Exception {
    var generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2_048);
    Issued rsa = authority.issue(Order.of("a"), generator.generateKeyPair());
    authority.write(directory, rsa);
    Files.writeString(key, TestAuthority.pem("RSA PRIVATE KEY", unwrapped(rsa.key())));

    assertThat(TlsIdentity.load(directory, InstantSource.system()).self().name()).hasToString("a");
  }

  @Test
  void certificateChainInAnyOrderIsRead() throws Exception {
    Issued intermediate = authority.issueAuthority("between");
    Issued own = authority.issueBy(intermediate, Order.of("a"));
    authority.write(directory, own);
    Files.writeString(
        chain,
        TestAuthority.pem("CERTIFICATE", authority.certificate().getEncoded())
            + pem(intermediate)
            + pem(own));

    assertLoaded(own);
  }

  @Test
  void keyAndCertificatesInOneFileAreRead() throws IOException {
    Files.writeString(key, Files.readString(key) + Files.readString(chain));
    Files.delete(chain);
    assertLoaded(issued);

    Files.move(key, chain);
    assertLoaded(issued);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void identityFilesWithWindowsEncodingsAreRead(String charset) throws IOException {
    for (Path file : new Path[] {chain, key, directory.resolve("authority.pem")}) {
      String text = "\uFEFFBag Attributes: none\n\n" + Files.readString(file);
      Files.write(file, text.replace("\n", "\r\n").getBytes(Charset.forName(charset)));
    }
    assertLoaded(issued);
  }

  @Test
  void filesOfAKubernetesSecretAreReadUnderTheirOwnNames() throws IOException {
    Path data = Files.createDirectory(directory.resolve("..2026"));
    Files.move(chain, data.resolve("tls.crt"));
    Files.move(key, data.resolve("tls.key"));
    Files.move(directory.resolve("authority.pem"), data.resolve("ca.crt"));
    Files.createSymbolicLink(directory.resolve("..data"), Path.of("..2026"));
    for (String name : new String[] {"tls.crt", "tls.key", "ca.crt"}) {
      Files.createSymbolicLink(directory.resolve(name), Path.of("..data", name));
    }
    assertLoaded(issued);

    Files.setPosixFilePermissions(
        data.resolve("tls.key"), PosixFilePermissions.fromString("rw-r--r--"));

    assertThatThrownBy(() -> TlsIdentity.load(directory, InstantSource.system()))
        .hasMessageStartingWith(directory.resolve("tls.key") + " is open to every user")
        .hasMessageContaining("`defaultMode: 0440`")
        .hasMessageNotContaining("chmod");
  }

  @Test
  void encryptedKeyIsRejectedWithACommandThatDecryptsIt() throws IOException {
    Files.writeString(
        key,
        """
        -----BEGIN RSA PRIVATE KEY-----
        Proc-Type: 4,ENCRYPTED
        DEK-Info: AES-128-CBC,00

        AA==
        -----END RSA PRIVATE KEY-----
        """,
        StandardCharsets.US_ASCII);

    assertThatThrownBy(() -> TlsIdentity.load(directory, InstantSource.system()))
        .hasMessageContaining("`openssl pkcs8 -topk8 -nocrypt -in " + key + " -out plain.pem`");
  }
}
