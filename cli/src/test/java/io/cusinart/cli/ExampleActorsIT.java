package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The chat and the store of the examples, on real processes with TLS. */
@EnabledOnOs(OS.LINUX)
@Tag("long")
final class ExampleActorsIT {

  private static final int KEYS = 1_000;

  @TempDir Path directory;

  @Test
  void linesAndKeysSurviveAKillAndAPartition() throws IOException {
    String ca = directory.resolve("ca").toString();
    assertThat(CliResult.of("ca", "init", "--dir", ca).status()).isZero();
    for (String name : List.of("node-1", "node-2", "node-3")) {
      assertThat(
              CliResult.of("ca", "issue", name, "--host=127.0.0.1", "--role=node", "--dir", ca)
                  .status())
          .isZero();
    }
    String[] options = {
      "--tls=" + ca,
      "--relays",
      "--no-dashboard",
      "--lib=../examples/Chat.java",
      "--lib=../examples/Store.java"
    };
    try (var up = new UpProcess(directory, 3, "", options);
        var ann = LineClient.logIn(portOf(up, 0, "peer-chat"), "ann");
        var bob = LineClient.logIn(portOf(up, 1, "peer-chat"), "bob");
        var store = new LineClient(portOf(up, 0, "peer-store"))) {
      int thirdPort = portOf(up, 2, "peer-chat");
      ann.skipTo("*** bob has connected");
      for (int i = 0; i < KEYS; i++) {
        if (i == KEYS / 2) {
          up.injectFault("kill", "node-3");
        }
        assertThat(store.ask("set k" + i + " v" + i)).isEqualTo("OK");
        assertThat(ann.ask("line " + i)).isEqualTo("<ann>: line " + i);
        bob.skipTo("<ann>: line " + i);
      }
      Awaitility.await()
          .atMost(UpProcess.TIMEOUT)
          .ignoreExceptionsInstanceOf(IOException.class)
          .until(() -> hasTwoCopies(up));
      assertThat(portOf(up, 2, "peer-chat")).isEqualTo(thirdPort);

      up.injectFault("partition", "node-2");
      ann.skipTo("*** bob has disconnected");
      bob.skipTo("*** ann has disconnected");
      up.injectFault("reconnect", "node-2");
      ann.skipTo("*** bob has connected");
      for (int i = 0; i < KEYS; i++) {
        assertThat(store.ask("get k" + i)).isEqualTo("v" + i);
      }
    }
  }

  private static boolean hasTwoCopies(UpProcess up) throws IOException {
    var counts = new IntSummaryStatistics();
    for (int node = 0; node < 3; node++) {
      try (var store = new LineClient(portOf(up, node, "peer-store"))) {
        counts.accept(Integer.parseInt(store.ask("count").replaceFirst(" .*", "")));
      }
    }
    return counts.getSum() == 2L * KEYS && counts.getMin() > KEYS / 2;
  }

  private static int portOf(UpProcess up, int node, String service) {
    String address = Objects.requireNonNull(up.nodes().get(node).services().get(service));
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }
}
