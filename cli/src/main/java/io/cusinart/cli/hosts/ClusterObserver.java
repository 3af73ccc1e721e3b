package io.cusinart.cli.hosts;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.driver.DriverProtocol;
import io.cusinart.childjvms.driver.ProgramStatus;
import io.cusinart.cli.remote.ClusterAccess;
import io.cusinart.core.internal.results.ResultCommands;
import io.cusinart.core.joining.client.ClusterProfile;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply.Status;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.support.retries.Polling;
import io.cusinart.sharding.replication.ShardStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;

/** Asks the nodes of a profile about their cluster. Not thread-safe; methods block. */
final class ClusterObserver implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration CREATE_TIMEOUT = Duration.ofMinutes(2);

  private final ClusterAccess access;
  private final ProgressReporter progress;

  ClusterObserver(ClusterProfile profile, ProgressReporter progress) {
    this.progress = progress;
    // The profile's certificate is used even if CUSINART_OPTS names another.
    this.access =
        ClusterAccess.of(profile, NodeSettings.defaults().withTls(profile.tls().toString()));
  }

  /** Returns the cluster as a member sees it; empty if none replies. */
  Optional<Status> findStatus() {
    try (var _ = progress.start(() -> "asking the nodes for their status");
        OperatorClient client = access.openClient()) {
      return Optional.of(client.status());
    } catch (RuntimeFailure.Unavailable _) {
      return Optional.empty();
    }
  }

  /** Tests if a node is known not to be up: by its own reply, or without one by another node's. */
  boolean isOutside(String node, String address) {
    Optional<Status> status;
    try (var _ = progress.start(() -> node + ": asking for its status");
        OperatorClient client = access.openClient(address)) {
      status = Optional.of(client.status());
    } catch (RuntimeFailure.Unavailable _) {
      status = findStatus();
    }
    return status.filter(each -> !new ClusterReadiness(each).isUp(node)).isPresent();
  }

  /**
   * Waits until a node reports a status without an obstacle, and returns that status.
   *
   * @param advice the end of the message if the time runs out
   * @throws HostFailureException with the obstacle if the time runs out
   */
  Status await(
      String address, Function<ClusterReadiness, Optional<String>> obstacle, String advice) {
    var reason = new AtomicReference<>(address + " has not replied yet");
    try (var _ = progress.start(() -> "waiting for the cluster: " + reason.get())) {
      return Polling.until(
              TIMEOUT,
              POLL_INTERVAL,
              () -> {
                try (OperatorClient client = access.openClient(address)) {
                  Status status = client.status();
                  Optional<String> found = obstacle.apply(new ClusterReadiness(status));
                  if (found.isEmpty()) {
                    return Optional.of(status);
                  }
                  reason.set(found.get());
                } catch (RuntimeFailure.Unavailable silent) {
                  reason.set(String.valueOf(silent.getMessage()));
                }
                return Optional.empty();
              })
          .orElseThrow(() ->
              new HostFailureException(
                  List.of(
                      "after %s s, %s; %s".formatted(TIMEOUT.toSeconds(), reason.get(), advice))));
    }
  }

  /**
   * Returns the shards of all stores as a node sees them.
   *
   * @throws RuntimeFailure.Unavailable if it does not reply
   */
  List<ShardStatus> shardsSeenBy(String node, String address) {
    try (var _ = progress.start(() -> node + ": asking for its shards");
        OperatorClient client = access.openClient(address)) {
      return Stream.of(CommandJson.read(client.services(), String[].class))
          .filter(service -> service.matches("shards(-.*)?"))
          .map(service -> client.query(service, "list", "{}", REPLY_TIMEOUT))
          .flatMap(reply -> CommandJson.read(reply, ShardStatus.Listing.class).shards().stream())
          .toList();
    }
  }

  /** Creates the store of results unless it exists, and returns the reason if that fails. */
  Optional<String> createResultStore(String address) {
    try (var _ = progress.start(() -> "creating the store for results with keys");
        OperatorClient client = access.openClient(address)) {
      var _ = client.query(ResultCommands.SERVICE, ResultCommands.CREATE, "{}", CREATE_TIMEOUT);
      return Optional.empty();
    } catch (RuntimeFailure failed) {
      return Optional.of(String.valueOf(failed.getMessage()));
    }
  }

  /** Returns the names of the programs whose {@code main} runs on a node. */
  List<String> programsOn(String node, String address) {
    try (var _ = progress.start(() -> node + ": asking for its programs");
        OperatorClient client = access.openClient(address)) {
      String reply = client.query(DriverProtocol.SERVICE, DriverProtocol.LIST, "{}", REPLY_TIMEOUT);
      return Stream.of(CommandJson.read(reply, ProgramStatus[].class))
          .filter(each -> each.endsWithWorker(node))
          .map(ProgramStatus::name)
          .toList();
    } catch (RuntimeFailure.Unavailable | RuntimeFailure.Invalid _) {
      // A node that is broken must not prevent the restart that repairs it.
      return List.of();
    }
  }

  @Override
  public void close() {
    access.close();
  }
}
