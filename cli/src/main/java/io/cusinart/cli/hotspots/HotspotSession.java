package io.cusinart.cli.hotspots;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.cli.remote.WorkerQueries;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.debug.HotspotCommands;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/** A recording of all workers, from its start to its report. Thread-safe. */
final class HotspotSession {
  private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(5);

  private final HotspotCommands.Request request =
      new HotspotCommands.Request(UUID.randomUUID().toString(), HotspotCommands.WORKER);
  private final CountDownLatch ended = new CountDownLatch(1);
  private final Endpoint endpoint;
  private final Path folder;
  private final PrintWriter out;
  private final PrintWriter err;
  private List<CompletableFuture<Optional<HotspotReader.NodeFiles>>> downloads = List.of();
  private @Nullable Boolean reported;

  private HotspotSession(Endpoint endpoint, Path parent, PrintWriter out, PrintWriter err) {
    LocalDateTime now = LocalDateTime.now(ZoneId.systemDefault());
    this.endpoint = endpoint;
    String time = String.format(Locale.ROOT, "%1$tF-%1$tH%1$tM%1$tS", now);
    this.folder = parent.resolve("hotspots-" + time + "-" + request.id().substring(0, 4));
    this.out = out;
    this.err = err;
  }

  /**
   * Starts to record. A worker that cannot record is reported and left out.
   *
   * @param parent the folder in which the one for the files is created at the end
   * @throws RuntimeFailure if no worker records
   */
  static HotspotSession start(Endpoint endpoint, Path parent, PrintWriter out, PrintWriter err) {
    Optional<String> obstacle = HotspotCommands.findObstacle();
    if (obstacle.isPresent()) {
      throw new RuntimeFailure.Invalid("this command's " + obstacle.get());
    }
    var session = new HotspotSession(endpoint, parent, out, err);
    if (!session.folder.toFile().mkdir() || !session.folder.toFile().delete()) {
      throw new IllegalArgumentException(
          "the recordings need a writable folder, but %s is missing or read-only"
              .formatted(parent.toAbsolutePath()));
    }
    session.startWorkers();
    return session;
  }

  private synchronized void startWorkers() {
    downloads =
        new WorkerQueries(endpoint, err)
            .askAll(HotspotCommands.SERVICE, HotspotCommands.START, request, Boolean.class).stream()
                .map(each ->
                    CompletableFuture.supplyAsync(
                        () -> follow(each.worker()), Thread::startVirtualThread))
                .toList();
    if (downloads.isEmpty()) {
      throw new RuntimeFailure.Invalid("no worker can record; see the reasons above");
    }
  }

  /** Keeps a worker's recording until the session ends, and returns its files. */
  private Optional<HotspotReader.NodeFiles> follow(NodeInfo worker) {
    try {
      while (!ended.await(RENEWAL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
        renew(worker);
      }
      try (OperatorClient client = endpoint.client(worker.address())) {
        BinaryOperator<String> query =
            (verb, json) ->
                client.query(HotspotCommands.SERVICE, verb, json, HotspotCommands.LEASE);
        return Optional.of(
            new HotspotDownload(query, request.id(), folder, worker.id().value()).run());
      }
    } catch (RuntimeFailure | IOException | InterruptedException failed) {
      err.printf("%s is left out: %s%n", worker.id(), failed.getMessage());
      return Optional.empty();
    }
  }

  private void renew(NodeInfo worker) {
    try (OperatorClient client = endpoint.client(worker.address())) {
      WorkerQueries.ask(
          client, HotspotCommands.SERVICE, HotspotCommands.RENEW, request, Boolean.class);
    } catch (RuntimeFailure _) {
      // The lease outlasts a pause, and the download reports a lasting failure.
    }
  }

  /** Waits until another thread ends the recording, but not longer than the given time. */
  void awaitEnd(Duration timeout) throws InterruptedException {
    var _ = ended.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Writes the files and prints the report, once. Blocks. Returns false if there is no report. */
  synchronized boolean finish() {
    if (reported == null) {
      ended.countDown();
      reported = report(downloads.stream().flatMap(each -> each.join().stream()).toList());
    }
    return reported;
  }

  private boolean report(List<HotspotReader.NodeFiles> files) {
    if (files.isEmpty()) {
      var _ = folder.toFile().delete();
      return false;
    }
    try {
      HotspotReport report = HotspotReader.read(files);
      report.lines().forEach(out::println);
      Path graph = folder.resolve("flame-graph.html");
      report.writeFlameGraph(graph);
      out.printf("%nflame graph: %s (beside it, a .jfr file for each JVM)%n", graph);
      return true;
    } catch (IOException failed) {
      err.printf("the report in %s is incomplete: %s%n", folder, failed);
      return false;
    }
  }
}
