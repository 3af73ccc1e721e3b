package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.options.SharedConfig;
import io.cusinart.cli.up.NodeCommandFactory.NodeSpec;
import io.cusinart.cli.up.NodeProcessCommands;
import io.cusinart.core.configuration.SettingsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Errors for {@code --config} with a file that no node can start with. */
final class ConfigOptionTest extends CommandFixture {

  @TempDir private Path directory;

  private String file(String text) throws IOException {
    return Files.writeString(directory.resolve("cluster.toml"), text).toString();
  }

  @Test
  void everyErrorInASettingsFileIsReportedInOneLine() throws IOException {
    String file = file("[node]\nport = 70000\nprot = 7\n");

    assertThat(run("node", "--name", "a", "--config", file)).isEqualTo(2);
    assertThat(err)
        .isEqualTo(
            """
            cusinart node: FILE:2: node.port must be 0 to 65535 but is 70000
            cusinart node: FILE:3: node.prot is not a setting; did you mean node.port?
            """
                .replace("FILE", file));
  }

  /** Without this check, each node would fail on the file again and again. */
  @Test
  void upRejectsAnInvalidSettingsFileWithoutStartingNodes() throws IOException {
    String file = file("[node\nport = 7\n");
    Path data = directory.resolve("data");

    assertThat(run("up", "--nodes", "2", "--dir", "" + data, "--config", file)).isEqualTo(2);
    assertThat(err)
        .startsWith("cusinart up: " + file + ":1: column 6: Unexpected end of line, expected")
        .hasLineCount(1);
    assertThat(data).doesNotExist();
    String missing = directory.resolve("none.toml").toString();
    assertThat(run("up", "--nodes", "2", "--config", missing)).isEqualTo(2);
    assertThat(err).contains("none.toml: cannot be read: there is no such file");
  }

  @Test
  void upChecksTheSettingsOfIsolationWithoutStartingNodes() throws IOException {
    Path data = directory.resolve("data");
    String file = file("[isolation]\nheap = '1 MiB'\n");

    assertThat(run("up", "--nodes", "2", "--dir", "" + data, "--config", file)).isEqualTo(2);
    assertThat(err).contains("cluster.toml:2: isolation.heap must be 0 or at least 64 MiB");
    assertThat(data).doesNotExist();
  }

  @Test
  void upChecksTheSettingsOfDriversWithoutStartingNodes() throws IOException {
    Path data = directory.resolve("data");
    for (String setting :
        List.of(
            "max-running = 101", "max-heap = '1 MiB'", "first-port = 'x'", "retention = '1 s'")) {
      String file = file("[drivers]\n" + setting + "\n");

      assertThat(run("up", "--nodes", "2", "--dir", "" + data, "--config", file)).isEqualTo(2);
      assertThat(err)
          .contains("cluster.toml:2: drivers." + setting.split(" ", 2)[0])
          .hasLineCount(1);
    }
    assertThat(data).doesNotExist();
  }

  @Test
  void upChecksServicesAndTheirSettingsWithoutStartingNodes() throws IOException {
    Path data = directory.resolve("data");
    assertThat(run("up", "--nodes", "2", "--dir", "" + data, "--service", "kv")).isEqualTo(2);
    assertThat(err).contains("there is no service [kv]; choose from [chat, ").hasLineCount(1);

    String file = file("node.services = ['kvs']\nkvs.shards = 0\n");
    assertThat(run("up", "--nodes", "2", "--dir", "" + data, "--config", file)).isEqualTo(2);
    assertThat(err).contains("cluster.toml:2: kvs.shards must be 1 to 1024 but is 0");
    assertThat(data).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          transport.actor-port = 25600 | transport.actor-port must be 0, since nodes cannot share a port
          transport.advertised-port = 25600 | transport.advertised-port must be 0, since nodes cannot share a port
          health.http = { enabled = true, port = 8080 } | health.http.port must be 0, since nodes cannot share a port
          node.host = "10.0.0.1" | node.host must be 127.0.0.1
          node.worker = "off" | node.worker must be true, since no node would run tasks
          """)
  void settingThatNodesOnOneMachineCannotShareIsRejected(String wrong, String why)
      throws IOException {
    String file = file("# up\n" + wrong);

    assertThat(run("up", "--nodes", "2", "--config", file)).isEqualTo(2);
    assertThat(err)
        .isEqualTo(
            "cusinart up: %s:2: %s under `cusinart up`; remove the setting\n".formatted(file, why));
  }

  @Test
  void settingsOfASingleNodeAreTakenFromItsCommandLine() throws IOException {
    Path file =
        Path.of(
            file(
                """
                [cluster]
                form-after = "30 s"
                [node]
                name = "ignored"
                port = 7000
                data = "ignored"
                """));
    var shared = SharedConfig.of(file, SettingsFile.read(file));
    var commands = new NodeProcessCommands(List.of()).withConfig(shared);
    var spec = new NodeSpec("node-1", 7_001, List.of("127.0.0.1:7001"), directory);

    assertThat(commands.command(spec).args())
        .containsSequence("node", "--name", "node-1", "--port", "7001", "--data")
        .containsSequence("--config", file.toString());
    // The file sets a longer time than the 10 s that apply after a restart by default.
    assertThat(commands.command(spec).jvmArgs()).contains("-Dcusinart.cluster.form-after=30000ms");
  }
}
