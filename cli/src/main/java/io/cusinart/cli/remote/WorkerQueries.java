package io.cusinart.cli.remote;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.operator.OperatorReply;
import io.cusinart.core.serialization.json.CommandJson;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Sends a query to all workers of a cluster at once, so that a silent one delays it only once. */
public final class WorkerQueries {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(5);

  /** The reply of one worker. */
  public record Answer<R>(NodeInfo worker, R reply) {}

  private final Endpoint endpoint;
  private final PrintWriter err;
  private final List<NodeInfo> workers;

  /** Asks the cluster for its workers. */
  public WorkerQueries(Endpoint endpoint, PrintWriter err) {
    this.endpoint = endpoint;
    this.err = err;
    this.workers =
        new ArrayList<>(
            endpoint.ask(OperatorClient::status).nodes().stream()
                .map(OperatorReply.NodeLine::node)
                .filter(node -> node.worker() && node.state() != NodeState.DOWN)
                .toList());
  }

  /**
   * Returns the replies. A worker that does not reply is reported, and is not asked again.
   *
   * @throws RuntimeFailure.Invalid if a worker refuses the query
   */
  public <R> List<Answer<R>> askAll(String service, String verb, Object parameters, Class<R> type) {
    return collect(client -> ask(client, service, verb, parameters, type));
  }

  /** Returns the replies like {@link #askAll}, but also leaves out a worker that refuses. */
  public <R> List<Answer<R>> askThoseThatAccept(
      String service, String verb, Object parameters, Class<R> type) {
    return collect(client -> {
      try {
        return ask(client, service, verb, parameters, type);
      } catch (RuntimeFailure.Invalid refused) {
        throw new RuntimeFailure.Unavailable(
            "it refuses the request (%s)".formatted(refused.getMessage()), Duration.ZERO);
      }
    });
  }

  private <R> List<Answer<R>> collect(Function<OperatorClient, R> query) {
    var pending = new LinkedHashMap<NodeInfo, CompletableFuture<R>>();
    for (NodeInfo worker : workers) {
      pending.put(
          worker,
          CompletableFuture.supplyAsync(
              () -> endpoint.askAt(worker.address(), query), Thread::startVirtualThread));
    }
    var answers = new ArrayList<Answer<R>>();
    pending.forEach((worker, reply) -> {
      try {
        answers.add(new Answer<>(worker, Stages.join(reply)));
      } catch (RuntimeFailure.Unavailable silent) {
        workers.remove(worker);
        err.printf("%s is left out: %s%n", worker.id(), silent.getMessage());
      }
    });
    return answers;
  }

  /** Asks a node for a list. One that is not a member has none. */
  public static <R> List<R> listOrEmpty(OperatorClient client, String service, Class<R[]> type) {
    try {
      return List.of(CommandJson.read(client.query(service, "list", "{}", LIST_TIMEOUT), type));
    } catch (RuntimeFailure _) {
      return List.of();
    }
  }

  /** Sends a query to one node. */
  public static <R> R ask(
      OperatorClient client, String service, String verb, Object parameters, Class<R> type) {
    return CommandJson.read(
        client.query(service, verb, CommandJson.write(parameters), TIMEOUT), type);
  }
}
