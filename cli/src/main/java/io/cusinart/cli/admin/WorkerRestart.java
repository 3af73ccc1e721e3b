package io.cusinart.cli.admin;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.core.node.restarts.RestartStatus;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply.NodeLine;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.support.retries.Polling;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Requests the restart of one worker, and prints its progress. Not thread-safe; methods block. */
final class WorkerRestart {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(20);

  /** Longer than the five minutes by which Kubernetes may delay the start of a container. */
  private static final Duration RETURN_TIMEOUT = Duration.ofMinutes(7);

  private final Endpoint endpoint;
  private final String name;
  private final List<NodeInfo> others;
  private final PrintWriter out;
  private final Set<String> printed = new HashSet<>();
  private String address;
  private long startedMillis;

  WorkerRestart(Endpoint endpoint, NodeInfo worker, List<NodeInfo> workers, PrintWriter out) {
    this.endpoint = endpoint;
    this.name = worker.id().value();
    this.address = worker.address();
    this.others = workers.stream().filter(each -> !each.equals(worker)).toList();
    this.out = out;
  }

  /** Throws if the worker would refuse the request. Must be called first. */
  void check(boolean force) {
    RestartStatus status = askStatus();
    status.requireRestartable(name, force);
    startedMillis = status.startedMillis();
  }

  void preview() {
    RestartStatus status = askStatus();
    print("%s would restart; tasks that it would wait for: %s".formatted(name, status.tasks()));
    printLosses(status);
  }

  /** Returns when a new process of the worker is ready. */
  void run(boolean force, Duration timeout) {
    long startNanos = System.nanoTime();
    // The worker may be restarting by itself, which then serves the same purpose.
    await(RETURN_TIMEOUT, () -> findStatus().isPresent());
    var order =
        new RestartStatus.Order(
            startedMillis,
            System.getProperty("user.name", "unknown user"),
            force,
            timeout.toMillis());
    String reply =
        endpoint.askAt(
            address,
            client ->
                client.change(
                    RestartStatus.SERVICE, "request", CommandJson.write(order), REPLY_TIMEOUT));
    printLosses(CommandJson.read(reply, RestartStatus.class));
    await(timeout.plus(RETURN_TIMEOUT), () -> findStatus().filter(this::isBack).isPresent());
    print(
        String.format(
            Locale.ROOT, "%s is back after %.1f s", name, (System.nanoTime() - startNanos) / 1e9));
  }

  private void await(Duration timeout, BooleanSupplier condition) {
    if (!Polling.await(timeout, POLL_INTERVAL, condition)) {
      throw new RuntimeFailure.Indeterminate(
          "%s is not back after %s minutes; check its log and its supervisor"
              .formatted(name, timeout.toMinutes()));
    }
  }

  private boolean isBack(RestartStatus status) {
    if (status.startedMillis() != startedMillis) {
      if (!status.starting().isEmpty()) {
        print("%s is starting: %s".formatted(name, status.starting()));
      }
      return status.starting().isEmpty();
    }
    if (!status.requested()) {
      throw new RuntimeFailure.Unavailable(
          "%s was not restarted within the timeout, and works as before (last step: %s); raise --timeout, or use --force"
              .formatted(name, status.progress()),
          POLL_INTERVAL);
    }
    print(name + " " + status.progress());
    return false;
  }

  private RestartStatus askStatus() {
    String reply =
        endpoint.askAt(
            address, client -> client.query(RestartStatus.SERVICE, "status", "{}", REPLY_TIMEOUT));
    return CommandJson.read(reply, RestartStatus.class);
  }

  private Optional<RestartStatus> findStatus() {
    try {
      return Optional.of(askStatus());
    } catch (RuntimeFailure.Unavailable _) {
      print(name + " does not reply; waiting for its new process");
      address = findNewAddress().orElse(address);
      return Optional.empty();
    }
  }

  /** A worker without a configured port may return with another one. */
  private Optional<String> findNewAddress() {
    for (NodeInfo other : others) {
      try {
        return endpoint.askAt(other.address(), OperatorClient::status).nodes().stream()
            .map(NodeLine::node)
            .filter(each -> each.id().value().equals(name) && each.state() == NodeState.UP)
            .map(NodeInfo::address)
            .findFirst();
      } catch (RuntimeFailure.Unavailable _) {
        // This worker may be down as well; ask the next one.
      }
    }
    return Optional.empty();
  }

  private void printLosses(RestartStatus status) {
    if (!status.objection().isEmpty()) {
      print("note on %s: %s".formatted(name, status.objection()));
    }
    status.losses().forEach(each -> print("note on %s: %s".formatted(name, each)));
  }

  private void print(String line) {
    if (printed.add(line)) {
      out.println(line);
      out.flush();
    }
  }
}
