package io.cusinart.cli.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.cusinart.cli.up.NodeStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each row of {@link RecipeTable} once undisturbed, and once while a worker is killed in the
 * middle of the row's work. The property {@code cusinart.test.recipes} selects runs by a regular
 * expression for a part of their names, such as {@code licence.*kill}.
 */
@EnabledOnOs(OS.LINUX)
@Tag("long")
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RecipesIT {

  /**
   * {@code up} doubles its delay with each restart of a node. After this many restarts of one node,
   * a new cluster is ready sooner than that node.
   */
  private static final int MAX_RESTARTS = 4;

  @TempDir static Path directory;

  private @Nullable Shared shared;

  /**
   * The cluster of consecutive runs. The two runs of a row never share one, because each expects to
   * be the first to store the row's data.
   */
  private record Shared(
      RecipeCluster cluster, Setup setup, boolean withKill, List<String> victims) {

    boolean suits(Row row, boolean kill) {
      return setup == row.setup()
          && withKill == kill
          && victims.stream().allMatch(it -> Collections.frequency(victims, it) < MAX_RESTARTS);
    }
  }

  static List<Arguments> runs() {
    var selection = Pattern.compile(System.getProperty("cusinart.test.recipes", ""));
    List<Row> rows = RecipeTable.ROWS.stream().sorted(Comparator.comparing(Row::setup)).toList();
    var runs = new ArrayList<Arguments>();
    for (boolean withKill : List.of(false, true)) {
      for (Row row : rows) {
        String name = row.subject() + (withKill ? ", with a kill" : ", undisturbed");
        if (selection.matcher(name).find()) {
          runs.add(arguments(named(name, row), withKill));
        }
      }
    }
    return runs;
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("runs")
  void programKeepsItsPromiseWithoutChildJvms(Row row, boolean withKill) throws Exception {
    Shared current = clusterFor(row, withKill);
    RecipeCluster cluster = current.cluster();
    cluster.awaitWorkers(3);
    var run =
        new RecipeRun(
            row.subject(), cluster, Files.createTempDirectory(directory, "run"), withKill);
    List<NodeStatus> workers = cluster.nodes();

    var checks = new SoftAssertions();
    try (var watch = new ChildWatch(cluster)) {
      if (withKill) {
        row.killPoint().arm(workers, run.folder());
      }
      checks.assertThatCode(() -> row.promise().check(run)).doesNotThrowAnyException();
      checks.assertThat(watch.startedChildren()).as("child JVMs").isEmpty();
    }
    checks.assertThat(run.isKillPending()).as("no worker reached %s", row.killPoint()).isFalse();
    List<String> victims = withKill && !run.isKillPending() ? awaitDeath(run, workers) : List.of();
    current.victims().addAll(victims);
    checks
        .assertThat(workers.stream().filter(RecipesIT::hasEnded).map(NodeStatus::name))
        .as("workers that have ended")
        .containsExactlyElementsOf(victims);

    if (!checks.wasSuccess()) {
      stopCluster(); // The next row must not fail for what this one has left behind.
    }
    assertThat(checks.assertionErrorsCollected())
        .as("%s, kill: %s", row.subject(), withKill)
        .isEmpty();
  }

  private Shared clusterFor(Row row, boolean withKill) throws IOException {
    if (shared == null || !shared.suits(row, withKill)) {
      stopCluster();
      var cluster = new RecipeCluster(Files.createTempDirectory(directory, "up"), row.setup());
      shared = new Shared(cluster, row.setup(), withKill, new ArrayList<>());
    }
    return shared;
  }

  /** Waits until the worker that has reached the kill point has ended, and returns its name. */
  private static List<String> awaitDeath(RecipeRun run, List<NodeStatus> workers)
      throws IOException {
    String pid = Files.readSymbolicLink(run.folder().resolve(KillAgent.VICTIM)).toString();
    NodeStatus victim =
        workers.stream().filter(each -> pid.equals("" + each.pid())).findFirst().orElseThrow();
    Awaitility.await().atMost(RecipeCluster.TIMEOUT).until(() -> hasEnded(victim));
    return List.of(victim.name());
  }

  private static boolean hasEnded(NodeStatus worker) {
    return ProcessHandle.of(Objects.requireNonNull(worker.pid())).isEmpty();
  }

  @AfterAll
  void stopCluster() {
    if (shared != null) {
      shared.cluster().close();
      shared = null;
    }
  }
}
