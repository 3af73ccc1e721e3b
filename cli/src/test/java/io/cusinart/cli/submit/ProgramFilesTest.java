package io.cusinart.cli.submit;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.code.CodeFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The paths that files of {@code --file} get on the worker. */
final class ProgramFilesTest {

  @TempDir Path directory;

  private final List<String> notices = new ArrayList<>();
  private final ProgramFiles files = new ProgramFiles(notices::add);

  private void write(String name, byte[] content) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(requireNonNull(file.getParent()));
    Files.write(file, content);
  }

  private void add(String created, String... given) throws IOException {
    write(created, created.getBytes(UTF_8));
    files.addFiles(Stream.of(given).map(Path::of).toList(), directory.resolve("work"));
  }

  @Test
  void aFolderLeavesOutSecretsUnlessTheyAreNamed() throws Exception {
    byte[] pem =
        "-----BEGIN OPENSSH PRIVATE KEY-----\nAAAA\n-----END OPENSSH PRIVATE KEY-----"
            .getBytes(UTF_8);
    for (String name :
        List.of("named", "id", "ca/authority-key.pem", "shop/tls/key.pem", "data/a/node.lock")) {
      write("work/" + name, pem);
    }
    for (String name :
        List.of("ca/a/certificate.pem", "shop/profile.json", "data/a/keys", "in/profile.json")) {
      write("work/" + name, "{}".getBytes(UTF_8));
    }
    String mail =
        "Hi!\n-----BEGIN CUSINART INVITATION-----\nAAAA\n-----END CUSINART INVITATION-----";
    write("work/eve.txt", mail.getBytes(UTF_16));
    write("work/fay.txt", mail.getBytes(UTF_16LE));
    write(
        "work/der", KeyPairGenerator.getInstance("EC").generateKeyPair().getPrivate().getEncoded());
    add("work/input.csv", ".", "named");

    assertThat(files.files())
        .extracting(CodeFile::name)
        .containsExactlyInAnyOrder("input.csv", "named", "in/profile.json");
    assertThat(notices)
        .singleElement()
        .asString()
        .contains("[ca, data/a, der, eve.txt, fay.txt, id, shop]");
  }

  @Test
  void anAuthorityInTheFolderItselfHidesOnlyItsKey() throws IOException {
    write(
        "work/authority-key.pem",
        "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----".getBytes(UTF_8));
    add("work/input.csv", ".");

    assertThat(files.files()).extracting(CodeFile::name).containsExactly("input.csv");
  }

  @Test
  void aKeyStoreIsLeftOutOnlyIfItHasAKey() throws Exception {
    char[] password = "password".toCharArray();
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    var bytes = new ByteArrayOutputStream();
    store.store(bytes, password);
    write("work/trust.p12", bytes.toByteArray());
    store.setKeyEntry("key", new SecretKeySpec(new byte[16], "AES"), password, null);
    bytes.reset();
    store.store(bytes, password);
    write("work/key.p12", bytes.toByteArray());
    add("work/input.csv", ".");

    assertThat(files.files())
        .extracting(CodeFile::name)
        .containsExactlyInAnyOrder("input.csv", "trust.p12");
  }

  @Test
  void onlyFilesBelowTheWorkingDirectoryKeepTheirPaths() throws IOException {
    add("work/in/a.csv", "./in/a.csv");
    add("work/in/deep/b.csv", "in");
    assertThat(notices).isEmpty();
    add("other/c.csv", "../other/c.csv");

    assertThat(files.files())
        .extracting(CodeFile::name)
        .containsExactlyInAnyOrder("in/a.csv", "in/deep/b.csv", "c.csv");
    assertThat(notices)
        .containsExactly("main finds ../other/c.csv as c.csv in its working directory");
  }

  @Test
  void twoFilesWithOnePathAreRefused() throws IOException {
    add("work/a.csv", "a.csv");
    assertThatThrownBy(() -> add("a.csv", "../a.csv")).hasMessageContaining("both be a.csv");
  }
}
