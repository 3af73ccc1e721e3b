package io.cusinart.cli.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.ReleasedFiles;
import io.cusinart.cli.hosts.HostShell.Step;
import io.cusinart.core.joining.client.ClusterProfile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens the profile and the host's files that {@code up --hosts ada --dir scratch}, {@code
 * --new-authority} and {@code down} of commit 71629e25 have written.
 */
@Tag("cluster")
@EnabledOnOs(OS.LINUX)
final class HostCompatibilityTest {

  private final Path directory;
  private final Path profile;
  private final Path node;

  HostCompatibilityTest(@TempDir Path temporary) throws IOException {
    directory = temporary.toRealPath();
    profile = directory.resolve("owner/cusinart/profiles/default");
    node = directory.resolve("hosts/scratch/default/ada");
    ReleasedFiles.unpack("profiles-71629e25", directory);
    for (Path file : List.of(profile.resolve("hosts.json"), node.resolve("launch"))) {
      Files.writeString(file, Files.readString(file).replace("@SAMPLE@", directory.toString()));
    }
    Files.createSymbolicLink(directory.resolve("hosts/.local/share/cusinart/default/ada"), node);
  }

  private HostFacts run(SshHost host, Step step) throws IOException, InterruptedException {
    String script = new HostShell("default", new ProgressReporter(_ -> {})).scriptOf(host, step);
    var builder = new ProcessBuilder("timeout", "120", "bash", "-s").redirectErrorStream(true);
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().put("HOME", directory.resolve("hosts").toString());
    Process bash =
        builder
            .redirectInput(Files.writeString(directory.resolve("step"), script).toFile())
            .start();
    List<String> lines = bash.inputReader(UTF_8).readAllLines();
    assertThat(bash.waitFor()).as("%s", lines).isZero();
    return HostFacts.parse(lines, Instant.EPOCH, Instant.EPOCH);
  }

  private void assertCluster(HostInventory inventory) {
    assertThat(inventory.hosts()).containsExactly(new SshHost("ada", "127.0.0.1", node.toString()));
    assertThat(inventory.size()).isOne();
    assertThat(inventory.options().services()).containsExactly("kvs");
    assertThat(inventory.options().jvm()).containsExactly("-Xmx128m", "-XX:TieredStopAtLevel=1");
    assertThat(inventory.options().settings())
        .containsAllEntriesOf(
            Map.of("node.port", "23550", "cluster.name", "\"sample\"", "kvs.port", "23570"));
  }

  @Test
  void profileFindsItsNodeAndRecognizesARetiredAuthority() throws Exception {
    Files.copy(
        directory.resolve("retired-tls/authority.pem"),
        node.resolve("tls/authority.pem"),
        StandardCopyOption.REPLACE_EXISTING);

    HostInventory inventory = ProfileStore.readInventory(profile).orElseThrow();
    HostFacts facts = run(inventory.hosts().getFirst(), Step.of("recall", ""));

    assertCluster(inventory);
    assertThat(inventory.options().paths()).isEqualTo(new HostPaths("scratch", "", ""));
    assertThat(inventory.retired()).containsExactly(facts.text("authority"));
    assertThat(ClusterProfile.read(profile).orElseThrow().addresses())
        .containsExactly("127.0.0.1:23550");
  }

  @Test
  void lostProfileIsRebuiltFromTheFilesOfTheHost() throws Exception {
    SshHost ada = SshHost.parse("ada");

    var recovery = new ProfileRecovery(List.of(ada), Map.of(ada, run(ada, Step.of("recall", ""))));

    assertCluster(recovery.rebuild(HostInventory.create("dev", List.of()), false));
  }

  @Test
  void anotherNodeKeepsTheInstallationThatThisOneUses() throws Exception {
    Path installed = directory.resolve("hosts/.local/share/cusinart/default/_shared/installed");
    Path used = Files.createDirectories(installed.resolve("e0bb6098cd23ffb8"));
    Path unused = Files.createDirectories(installed.resolve("0123456789abcdef"));

    run(SshHost.parse("bo"), Step.of("prune"));

    assertThat(used).exists();
    assertThat(unused).doesNotExist();
  }
}
