package io.cusinart.cli.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.cli.LineClient;
import java.io.IOException;
import org.awaitility.Awaitility;

/** The promises of the peer actors to users of the first two nodes, while the third may die. */
final class PeerActorPromises {

  private static final int STEPS_AFTER_KILL = 20;
  private static final int MAX_STEPS = 10_000;

  private interface Step {
    void run(int number) throws IOException;
  }

  private PeerActorPromises() {}

  static void room(RecipeRun run) throws IOException {
    try (var ann = connect(run, 0, "room");
        var bob = connect(run, 1, "room")) {
      assertThat(bob.ask("hello")).isEqualTo("node-2: hello");
      repeatBeyondKill(
          run,
          number -> {
            ann.send("line " + number);
            ann.skipTo("node-1: line " + number);
            bob.skipTo("node-1: line " + number);
          });
    }
  }

  static void chat(RecipeRun run) throws IOException {
    try (var ann = LineClient.logIn(run.cluster().portOf(0, "peer-chat"), "ann");
        var bob = LineClient.logIn(run.cluster().portOf(1, "peer-chat"), "bob")) {
      ann.skipTo("*** bob has connected");
      repeatBeyondKill(
          run,
          number -> {
            assertThat(ann.ask("line " + number)).isEqualTo("<ann>: line " + number);
            bob.skipTo("<ann>: line " + number);
          });
    }
  }

  static void store(RecipeRun run) throws IOException {
    try (var writer = connect(run, 0, "peer-store");
        var reader = connect(run, 1, "peer-store")) {
      int keys =
          repeatBeyondKill(
              run, key -> assertThat(writer.ask("set k" + key + " v" + key)).isEqualTo("OK"));
      for (int key = 0; key < keys; key++) {
        assertThat(reader.ask("get k" + key)).isEqualTo("v" + key);
      }
    }
  }

  static void tally(RecipeRun run) throws IOException {
    try (var ann = connect(run, 0, "tally");
        var bob = connect(run, 1, "tally")) {
      int lines =
          repeatBeyondKill(
              run,
              number -> {
                ann.send("tea");
                assertThat(ann.ask("count")).isEqualTo("count " + (number + 1));
              });
      Awaitility.await()
          .atMost(RecipeCluster.TIMEOUT)
          .untilAsserted(() -> assertThat(bob.ask("count")).isEqualTo("count " + lines));
    }
  }

  private static LineClient connect(RecipeRun run, int node, String service) throws IOException {
    return new LineClient(run.cluster().portOf(node, service));
  }

  /**
   * Repeats a step until the run's kill has happened and some more times, and returns how often.
   */
  private static int repeatBeyondKill(RecipeRun run, Step step) throws IOException {
    int steps = 0;
    while (run.isKillPending() && steps < MAX_STEPS) {
      step.run(steps++);
    }
    for (int more = 0; more < STEPS_AFTER_KILL; more++) {
      step.run(steps++);
    }
    return steps;
  }
}
