package io.cusinart.cli.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.hosts.HostShell.Step;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the script of a step in a local {@code bash}, as {@code sshd} would. */
@Tag("cluster")
final class HostShellTest {

  private static final SshHost ADA = SshHost.parse("ada");

  @TempDir private Path directory;

  private String run(Step step, byte[] input) throws IOException, InterruptedException {
    var builder = new ProcessBuilder("bash", "-s").redirectErrorStream(true);
    builder.environment().put("XDG_DATA_HOME", directory.resolve("a home").toString());
    Process bash = builder.start();
    try (OutputStream in = bash.getOutputStream()) {
      in.write(
          new HostShell("default", "", List.of(), new ProgressReporter(_ -> {}))
              .scriptOf(ADA, step)
              .getBytes(StandardCharsets.UTF_8));
      in.write(input);
    }
    return new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
        + bash.waitFor();
  }

  private Path node() {
    return directory.resolve("a home/cusinart/default/ada");
  }

  @Test
  void argumentsArriveUnchanged() throws Exception {
    String text = "it's \"$HOME\" `date` $(date) \\ * ; %s \u00e4\n'\n";
    assertThat(run(Step.of("configure", text), new byte[0])).isEqualTo("0");
    assertThat(node().resolve("cluster.toml")).content(StandardCharsets.UTF_8).isEqualTo(text);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void noticeOfTheTrainingIsNotTakenForTheReasonOfAFailedStart() throws Exception {
    String supervisor =
        """
        printf '%s\\n' 'cusinart: creating AOT caches in the background' 'Too small maximum heap' \\
          'supervisor: the node has exited with status 1' >>node.log
        """;

    assertThat(run(Step.of("start", "release", "1", supervisor, "", ""), new byte[0]))
        .startsWith("the node has not started: Too small maximum heap;");
  }

  @Test
  void releaseIsInstalledOnlyIfItArrivesWhole() throws Exception {
    for (String name :
        List.of("bin/cusinart", "libexec/launcher.sh", "libexec/training.sh", "lib/a.jar")) {
      Path file = directory.resolve("archive").resolve(name);
      Files.createDirectories(file.resolveSibling(""));
      Files.writeString(file, "# " + name);
    }
    Release release = Release.of(List.of(directory.resolve("archive/lib/a.jar")), List.of());
    byte[] archive = Files.readAllBytes(release.pack());
    Step install = Step.of("install", release.id());

    assertThat(run(install, Arrays.copyOf(archive, 1024)))
        .contains("the installation in")
        .endsWith("1");
    assertThat(node().resolve("releases")).isEmptyDirectory();
    assertThat(run(install, archive)).isEqualTo("0");
    assertThat(node().resolve("releases/" + release.id() + "/lib/a.jar")).hasContent("# lib/a.jar");
    assertThat(node().resolve("releases/" + release.id() + "/libexec/training.sh")).exists();
  }
}
