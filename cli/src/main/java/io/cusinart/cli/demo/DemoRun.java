package io.cusinart.cli.demo;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.cli.ca.AuthorityDirectory;
import io.cusinart.cli.demo.DemoReport.Kill;
import io.cusinart.cli.up.LocalClusterSettings;
import io.cusinart.cli.up.LocalClusterSupervisor;
import io.cusinart.cli.up.NodeProcessCommands;
import io.cusinart.cli.up.NodeStatus;
import io.cusinart.cli.up.SupervisorEvent;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import io.cusinart.process.ProcessFailure;
import io.cusinart.process.ShutdownGuard;
import io.cusinart.samples.primes.CountPrimes;
import io.cusinart.samples.primes.Range;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of the demo, from the start of the nodes to their end. Used once, by one thread. */
final class DemoRun {

  private static final Logger LOG = LoggerFactory.getLogger(DemoRun.class);
  private static final String DRIVER = "demo-driver";

  /**
   * Validity of the certificates: longer than a demo, because nodes warn of certificates that
   * expire soon.
   */
  private static final Duration CERTIFICATE_VALIDITY = Duration.ofDays(30);

  private static final Duration START_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(60);

  /** Number of open tasks per node, enough to keep its threads busy while results travel. */
  private static final int WINDOW_PER_NODE = 2 * Runtime.getRuntime().availableProcessors();

  private final DemoPlan plan;
  private final DemoView view;
  private final boolean tls;
  private final AtomicLong killedNanos = new AtomicLong();
  private final AtomicLong detectedNanos = new AtomicLong();
  private final AtomicLong restartedNanos = new AtomicLong();
  private final CountDownLatch restarted = new CountDownLatch(1);

  /** Creates a run; {@code tls} encrypts all connections between the nodes. */
  DemoRun(DemoPlan plan, DemoView view, boolean tls) {
    this.plan = plan;
    this.view = view;
    this.tls = tls;
  }

  DemoReport run() throws InterruptedException {
    Path directory = temporaryDirectory();
    NodeProcessCommands commands = commands(directory);
    LocalClusterSettings settings =
        LocalClusterSettings.of(plan.nodes(), directory, commands)
            .withOut(view::event)
            .withListener(this::onEvent);
    view.event(String.format(Locale.ROOT, "starting %d nodes, a JVM each", plan.nodes()));
    try (LocalClusterSupervisor supervisor = LocalClusterSupervisor.start(settings)) {
      ShutdownGuard guard =
          ShutdownGuard.run("demo shutdown", () -> closeAndDelete(supervisor, directory));
      try {
        supervisor.awaitAllUp(START_TIMEOUT);
        return runTasks(supervisor, directory);
      } finally {
        guard.remove();
      }
    } finally {
      delete(directory);
    }
  }

  private static Path certificates(Path directory) {
    return directory.resolve("certificates");
  }

  private NodeProcessCommands commands(Path directory) {
    int threads = plan.threadsPerNode(Runtime.getRuntime().availableProcessors());
    var plain =
        new NodeProcessCommands(List.of("-Xmx256m", "-Dcusinart.execution.cpu-threads=" + threads));
    if (!tls) {
      return plain;
    }
    Path certificates = certificates(directory);
    view.event("creating an authority and a certificate for each node");
    AuthorityDirectory authority =
        AuthorityDirectory.createTemporary(certificates, CERTIFICATE_VALIDITY.plusDays(1));
    plan.names().forEach(name -> authority.issueLocal(name, CERTIFICATE_VALIDITY));
    authority.issueLocal(DRIVER, CERTIFICATE_VALIDITY);
    return plain.withTls(certificates);
  }

  /** Cleans up after Ctrl-C. The nodes write to the directory until they have ended. */
  private static void closeAndDelete(LocalClusterSupervisor supervisor, Path directory) {
    try {
      supervisor.close();
    } finally {
      delete(directory);
    }
  }

  private DemoReport runTasks(LocalClusterSupervisor supervisor, Path directory)
      throws InterruptedException {
    NodeSettings defaults = NodeSettings.defaults();
    NodeSettings client =
        (tls ? defaults.withTls(certificates(directory).toString()) : defaults)
            .withName(DRIVER)
            .withSeeds(supervisor.nodes().stream().map(NodeStatus::nodeEndpoint).toList());
    try (Cusinart driver = Cusinart.connect(client)) {
      driver.nodes().onChange(this::onNodes);
      List<Range> ranges = plan.ranges();
      view.event(
          String.format(
              Locale.ROOT,
              "counting the primes below %d by trial division, in %d ranges of unequal cost",
              plan.below(),
              ranges.size()));
      view.expectTasks(ranges.size());
      var tally = new DemoTally(ranges.size(), WINDOW_PER_NODE * plan.nodes(), view::completed);
      plan.victim().ifPresent(victim -> tally.onHalfCompleted(() -> kill(supervisor, victim)));
      driver.engine().map(new CountPrimes(), ranges, Options.DEFAULT).subscribe(tally);
      tally.await();
      return report(tally);
    }
  }

  private void kill(LocalClusterSupervisor supervisor, String victim) {
    killedNanos.set(System.nanoTime());
    try {
      supervisor.kill(victim);
    } catch (IllegalStateException alreadyDead) {
      throw new ProcessFailure(
          "%s died before the demo could kill it; free some memory, or use --no-kill"
              .formatted(victim),
          alreadyDead);
    }
    view.event("killed %s with SIGKILL".formatted(victim));
  }

  private void onEvent(SupervisorEvent event) {
    boolean ofVictim = killedNanos.get() != 0 && event.node().equals(plan.victim().orElse(""));
    if (ofVictim && event instanceof SupervisorEvent.NodeUp) {
      restartedNanos.compareAndSet(0, event.atNanos());
      view.event(
          String.format(
              Locale.ROOT,
              "%s is a member again %d ms after the kill",
              event.node(),
              sinceKill(event.atNanos())));
      restarted.countDown();
    }
  }

  /** Records when the driver no longer sees a healthy node of the victim's name. */
  private void onNodes(List<NodeInfo> nodes) {
    if (killedNanos.get() == 0) {
      return;
    }
    boolean healthy =
        nodes.stream()
            .filter(node -> node.id().value().equals(plan.victim().orElse("")))
            .anyMatch(node -> node.state() == NodeState.UP);
    long now = System.nanoTime();
    if (!healthy && detectedNanos.compareAndSet(0, now)) {
      view.event(
          String.format(
              Locale.ROOT,
              "%s is suspected %d ms after the kill; its tasks are sent elsewhere",
              plan.victim().orElse(""),
              sinceKill(now)));
    }
  }

  private DemoReport report(DemoTally tally) throws InterruptedException {
    Kill kill = killedNanos.get() == 0 ? null : killReport(tally);
    return new DemoReport(
        plan.below(),
        tally.sum(),
        plan.expected(),
        tally.completed(),
        tally.lost(),
        tally.byNode(),
        DemoReport.millis(tally.elapsedNanos()),
        kill);
  }

  private Kill killReport(DemoTally tally) throws InterruptedException {
    String victim = plan.victim().orElseThrow();
    if (!restarted.await(RESTART_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      throw new ProcessFailure(
          "%s had not rejoined the cluster %s after it was killed"
              .formatted(victim, RESTART_TIMEOUT));
    }
    long lastNanos = tally.lastMovedFrom(victim);
    return new Kill(
        victim,
        tally.movedFrom(victim),
        sinceKill(detectedNanos.get()),
        lastNanos == 0 ? 0 : sinceKill(lastNanos),
        sinceKill(restartedNanos.get()));
  }

  private long sinceKill(long nanos) {
    return DemoReport.millis(nanos - killedNanos.get());
  }

  private static Path temporaryDirectory() {
    try {
      return Files.createTempDirectory("cusinart-demo-");
    } catch (IOException broken) {
      throw new UncheckedIOException(
          "cannot create a temporary directory: free some space in %s"
              .formatted(System.getProperty("java.io.tmpdir", "/tmp")),
          broken);
    }
  }

  /** Deletes the directory. A failure is only logged, since the demo itself is over. */
  private static void delete(Path directory) {
    TemporaryDirectory.delete(directory);
    if (Files.exists(directory)) {
      LOG.warn("Cannot delete [{}]: delete it manually", directory);
    }
  }
}
