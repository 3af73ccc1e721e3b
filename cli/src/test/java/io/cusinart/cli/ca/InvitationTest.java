package io.cusinart.cli.ca;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.configuration.SettingsFile;
import io.cusinart.core.joining.client.ClusterProfile;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.storage.datadir.DataDirectory;
import io.cusinart.core.transport.security.NodeIdentity;
import io.cusinart.core.transport.security.Role;
import io.cusinart.core.transport.security.TlsIdentity;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Invitations from their creation to the files of the invited node or user. */
final class InvitationTest {

  private static final String SHARED =
      """
      # für alle
      cluster.name = "shop"
      node.host = "192.0.2.1"
      node.bind = "192.0.2.1"
      node.port = 7000
      node.seeds = ["192.0.2.1:7000"]
      tls.directory = "/etc/elsewhere"
      """;

  @TempDir private Path directory;

  private Path invite(String cluster, String name, String... options) throws IOException {
    Path authority = directory.resolve(cluster);
    if (!Files.exists(authority)) {
      var _ = AuthorityDirectory.createTemporary(authority, Duration.ofDays(400));
    }
    Path file = directory.resolve(cluster + "-" + name);
    Path toml = Files.writeString(directory.resolve("cluster.toml"), SHARED);
    var usual =
        Stream.of(name, "--dir", "" + authority, "--config", "" + toml, "--output", "" + file);
    var command = new CommandLine(new InviteCommand()).setOut(new PrintWriter(Writer.nullWriter()));
    assertThat(command.execute(Stream.concat(usual, Stream.of(options)).toArray(String[]::new)))
        .isZero();
    return file;
  }

  private Path inviteWorker(String cluster, String name) throws IOException {
    return invite(cluster, name, "--host", "192.0.2.4");
  }

  private InvitedNode join(Path file) {
    return InvitedNode.join(file, directory.resolve("data"), Instant.now());
  }

  private static NodeSettings settingsOf(InvitedNode node) {
    return node.applyTo(SettingsFile.read(node.settingsFile()).settings());
  }

  @Test
  void invitedNodeHasItsOwnIdentityAndTheSharedSettingsWithoutTheFile() throws IOException {
    Path file = inviteWorker("ours", "di");
    assertThat(Files.getPosixFilePermissions(file))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));

    NodeSettings settings = settingsOf(join(file));
    Files.delete(file);

    assertThat(settings.name()).hasToString("di");
    assertThat(settings.cluster()).isEqualTo("shop");
    assertThat(settings.bindHost()).isEqualTo("192.0.2.4");
    assertThat(settings.port()).isEqualTo(7000);
    assertThat(settings.seeds()).containsExactly("192.0.2.1:7000");
    assertThat(NodeIdentity.of(settings).orElseThrow().self().roles())
        .containsExactlyInAnyOrder(Role.NODE, Role.DEPLOY);
    assertThat(join(file).settingsFile()).usingCharset(UTF_8).hasContent(SHARED);
    assertThat(InvitedNode.in(directory.resolve("data")).map(InvitationTest::settingsOf))
        .contains(settings);
  }

  @Test
  void aUserCannotTakeTheNameOfAMachine() throws IOException {
    Path file = inviteWorker("ours", "di");
    Path key = directory.resolve("ours/di/key.pem");
    String before = Files.readString(key);
    var errors = new StringWriter();
    String[] options = {
      "di",
      "--user",
      "--force",
      "--seed=a:1",
      "--dir=" + directory.resolve("ours"),
      "--output=" + file
    };

    assertThat(
            new CommandLine(new InviteCommand()).setErr(new PrintWriter(errors)).execute(options))
        .isEqualTo(1);
    assertThat(errors.toString()).contains("give the user another name");
    assertThat(key).hasContent(before);
    assertThat(invite("ours", "eve", "--user", "--role", "node")).exists();
    assertThat(invite("ours", "eve", "--user", "--role", "node", "--force")).exists();
  }

  @Test
  void anInvitationIsWrittenThroughASymbolicLink() throws IOException {
    Path link = invite("ours", "eve", "--user");
    Path real = Files.writeString(Files.move(link, directory.resolve("real")), "");
    Files.createSymbolicLink(link, real);

    assertThat(invite("ours", "eve", "--user", "--force")).isSymbolicLink();
    assertThat(real).isNotEmptyFile();
  }

  @Test
  void onlyANewInvitationOfTheSameNodeReplacesTheStoredOne() throws IOException {
    Path file = inviteWorker("ours", "di");
    Files.writeString(join(file).settingsFile(), "node.port = 7100");
    Path ofOtherNode = inviteWorker("ours", "ed");
    Path ofOtherCluster = inviteWorker("theirs", "di");

    assertThatThrownBy(() -> join(ofOtherNode)).hasMessageContaining("belongs to node di");
    assertThatThrownBy(() -> join(ofOtherCluster)).hasMessageContaining("to another cluster");
    assertThat(settingsOf(join(file)).port()).isEqualTo(7100);

    Path renewed = invite("ours", "di", "--host", "192.0.2.5", "--force");
    assertThat(settingsOf(join(renewed)).host()).isEqualTo("192.0.2.5");
  }

  @Test
  void directoryOfAnotherNodeIsNotChanged() throws IOException {
    DataDirectory.open(directory.resolve("data"), "shop", new NodeId("ada")).close();
    Path file = inviteWorker("ours", "di");

    assertThatThrownBy(() -> join(file)).hasMessageContaining("is that of node ada");
    assertThat(directory.resolve("data/invitation")).doesNotExist();
  }

  @Test
  void invitedUserGetsAProfileThatNoOtherClusterReplaces() throws IOException {
    Path home = directory.resolve("profile");
    Path foreign = invite("theirs", "eve", "--user");

    JoinCommand.accept(invite("ours", "eve", "--user", "--role", "observe"), home, Instant.now());
    JoinCommand.accept(invite("ours", "eve", "--user", "--force"), home, Instant.now());
    assertThatThrownBy(() -> JoinCommand.accept(foreign, home, Instant.now()))
        .hasMessageContaining("set CUSINART_PROFILE");

    ClusterProfile profile = ClusterProfile.read(home).orElseThrow();
    assertThat(profile.addresses()).containsExactly("192.0.2.1:7000");
    assertThat(TlsIdentity.load(profile.tls(), InstantSource.system()).self().roles())
        .containsExactly(Role.OBSERVE);
  }

  @Test
  void wrongAndExpiredFilesAreRefusedBeforeAnythingIsWritten() throws IOException {
    Path worker = inviteWorker("ours", "di");
    Path user = invite("ours", "eve", "--user");
    Path data = directory.resolve("data");
    Instant late = Instant.now().plus(Duration.ofDays(366));

    assertThatThrownBy(() -> join(user)).hasMessageContaining("run `cusinart join ");
    assertThatThrownBy(() -> JoinCommand.accept(worker, data, Instant.now()))
        .hasMessageContaining("run `cusinart node --join ");
    assertThatThrownBy(() -> InvitedNode.join(worker, data, late)).hasMessageContaining("expired");
    assertThatThrownBy(() -> JoinCommand.accept(user, data, late)).hasMessageContaining("expired");
    assertThatThrownBy(() -> InvitedNode.join(worker, data, Instant.EPOCH))
        .hasMessageEndingWith("set the clock");
    assertThatThrownBy(() -> join(directory.resolve("ours/di/key.pem")))
        .hasMessageContaining("is not an invitation");
    assertThatThrownBy(() -> join(directory.resolve("none"))).hasMessageContaining("no file");
    assertThatThrownBy(() -> join(directory)).hasMessageContaining("cannot be read");
    assertThat(data).doesNotExist();
  }

  @Test
  void lineEndsEncodingsAndQuotingDoNotMatter() throws IOException {
    Path file = inviteWorker("ours", "di");
    String text = Files.readString(file);

    for (byte[] changed :
        new byte[][] {
          text.replace("\n", "\r\n").getBytes(US_ASCII),
          text.replace("\n", "\r\n").getBytes(UTF_16),
          ("\uFEFFHello,\n" + text.replace("\n", "\n> ") + "Regards").getBytes(UTF_8)
        }) {
      assertThat(InvitationFile.parse(file, changed)).isEqualTo(InvitationFile.read(file));
    }
  }

  @Test
  void damagedFileIsTheSameInvitationOrOneLine() throws IOException {
    Path file = inviteWorker("ours", "di");
    byte[] intact = Files.readAllBytes(file);
    Invitation original = InvitationFile.read(file);
    var random = new Random(47);
    int refused = 0;

    for (int i = 0; i < 500; i++) {
      int length = i % 4 == 0 ? 1 + random.nextInt(intact.length) : intact.length;
      byte[] damaged = Arrays.copyOf(intact, length);
      damaged[random.nextInt(length)] = (byte) random.nextInt(256);
      try {
        assertThat(InvitationFile.parse(file, damaged)).as("case %d", i).isEqualTo(original);
      } catch (RuntimeFailure.Invalid line) {
        assertThat(line.getMessage()).containsAnyOf("is damaged", "is not an invitation");
        refused++;
      }
    }

    assertThat(refused).isGreaterThan(400);
  }
}
