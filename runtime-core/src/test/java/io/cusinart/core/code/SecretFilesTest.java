package io.cusinart.core.code;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys in the forms in which files hold them, and texts that only mention keys. */
final class SecretFilesTest {

  private static final String BEGIN = "-----BEGIN PRIVATE KEY-----";
  private static final String END = "-----END PRIVATE KEY-----";

  @TempDir Path directory;

  private boolean isSecret(String text) {
    return new SecretFiles(directory)
        .findResource(directory.resolve("file"), text.getBytes(UTF_8))
        .isPresent();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Ed25519", "EC"})
  void aKeyIsFoundHoweverItIsEmbedded(String algorithm) throws GeneralSecurityException {
    SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
    random.setSeed(TestSeed.get());
    KeyPairGenerator keys = KeyPairGenerator.getInstance(algorithm);
    keys.initialize(algorithm.equals("EC") ? 256 : 255, random);
    for (int i = 0; i < 50; i++) {
      String body =
          Base64.getMimeEncoder(64, new byte[] {'\n'})
              .encodeToString(keys.generateKeyPair().getPrivate().getEncoded());
      String pem = String.join("\n", BEGIN, body, END);
      String json = "{\"private_key\": \"" + pem.replace("\n", "\\n") + "\"}";

      assertThat(
              List.of(
                  pem,
                  json,
                  json.replace("/", "\\/").replace("+", "\\u002B").replace("=", "\\u003d"),
                  json.replace("\\", "\\\\"),
                  "key: |\n" + pem.indent(4),
                  pem.replace("\n", "\r\n"),
                  pem.replace("\n", " "),
                  pem.replace("\n", ""),
                  pem.replace("\n", "\n# "),
                  pem.replace("\n", "&#xA;"),
                  pem.replace("\n", "\\n\"\n + \""),
                  pem.replace(
                      BEGIN, BEGIN + "\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n"),
                  pem.replace(END, ""),
                  "It begins with " + BEGIN + ":\n" + pem))
          .allMatch(this::isSecret);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "A key begins with " + BEGIN + ".",
        "{\"private_key\": \"" + BEGIN + "\"}",
        "Copy all between " + BEGIN + " and " + END,
        BEGIN + "\n" + END,
        BEGIN + "\n...\n" + END,
        BEGIN + "\npaste your key here\n" + END,
        BEGIN + "\nMIIEvQIBADANBgkqhkiG9w0BAQEFAASC...\n" + END,
        BEGIN + " is in /home/ada/projects/shop/src/main/resources/keys/Server, up to " + END,
        BEGIN
            + " is not public, unlike MCowBQYDK2VwAyEAbWFkZSB1cCBmb3IgdGhpcyB0ZXN0LCBub3QgYSBrZXk=",
        "Look for -----BEGIN CUSINART INVITATION----- in the mail"
      })
  void aTextAboutKeysIsNoSecret(String text) {
    assertThat(isSecret(text)).isFalse();
  }
}
