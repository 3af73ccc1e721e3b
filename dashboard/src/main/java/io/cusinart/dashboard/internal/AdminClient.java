package io.cusinart.dashboard.internal;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.operator.NodeClient;
import io.cusinart.core.operator.OperatorReply;
import io.cusinart.core.operator.OperatorRequest;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.security.TlsIdentity;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Sends the queries of the command line to any node, over one pool of connections. Thread-safe.
 * Methods block until the reply or the timeout.
 */
final class AdminClient implements AutoCloseable {
  private static final Duration SERVICE_TIMEOUT = Duration.ofMillis(2_500);
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(3);

  /** A query without a result. The message is one line for the page. */
  static final class QueryException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean nodeReplied;

    QueryException(String message, boolean nodeReplied) {
      super(message);
      this.nodeReplied = nodeReplied;
    }

    /** Returns whether the node is running, and has only refused the query. */
    boolean nodeReplied() {
      return nodeReplied;
    }

    String reason() {
      return String.valueOf(getMessage());
    }
  }

  private final StreamManager streams;
  private final NodeClient client;
  private final UnaryOperator<String> routes;

  /**
   * Creates a client.
   *
   * @param routes returns the address at which this process reaches the address of a node
   */
  AdminClient(Optional<TlsIdentity> identity, UnaryOperator<String> routes) {
    this.routes = routes;
    this.streams = StreamManager.clientOnly(NodeSettings.defaults().kernel().transport(), identity);
    this.client = new NodeClient(streams);
  }

  <R extends OperatorReply> R ask(String address, OperatorRequest request, Class<R> type)
      throws QueryException {
    OperatorReply reply;
    try {
      CompletableFuture<OperatorReply> pending =
          client
              .ask(
                  NodeClient.resolve(HostPort.of(routes.apply(address))),
                  Optional.empty(),
                  request,
                  REPLY_TIMEOUT)
              .toCompletableFuture();
      reply = pending.orTimeout(REPLY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
    } catch (CompletionException | RuntimeFailure failed) {
      String cause = NodeClient.causeOf(failed).getMessage();
      throw new QueryException(
          "the node at %s does not reply%s".formatted(address, cause == null ? "" : ": " + cause),
          false);
    }
    if (type.isInstance(reply)) {
      return type.cast(reply);
    }
    throw new QueryException(
        reply instanceof OperatorReply.Refused(String why)
            ? why
            : "the node at %s has sent an unexpected reply".formatted(address),
        true);
  }

  /** Sends a command that changes nothing to a service, and parses its reply. */
  <R> R query(String address, String service, String verb, Object parameters, Class<R> type)
      throws QueryException {
    var command =
        new OperatorRequest.ServiceCommand(
            service, verb, CommandJson.write(parameters), SERVICE_TIMEOUT.toMillis());
    OperatorReply.ServiceReply reply = ask(address, command, OperatorReply.ServiceReply.class);
    try {
      return CommandJson.read(reply.json(), type);
    } catch (RuntimeFailure refused) {
      throw new QueryException(String.valueOf(refused.getMessage()), true);
    }
  }

  @Override
  public void close() {
    streams.close();
  }
}
