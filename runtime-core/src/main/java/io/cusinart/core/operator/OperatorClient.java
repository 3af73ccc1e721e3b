package io.cusinart.core.operator;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.operator.OperatorReply.Drain;
import io.cusinart.core.operator.OperatorReply.Events;
import io.cusinart.core.operator.OperatorReply.Explained;
import io.cusinart.core.operator.OperatorReply.Introduction;
import io.cusinart.core.operator.OperatorReply.RunReply;
import io.cusinart.core.operator.OperatorReply.ServiceReply;
import io.cusinart.core.operator.OperatorReply.Status;
import io.cusinart.core.operator.OperatorReply.Tasks;
import io.cusinart.core.operator.OperatorRequest.ServiceCommand;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.NegotiationFailure;
import io.cusinart.core.transport.StreamManager;
import io.cusinart.core.transport.security.NodeIdentity;
import io.cusinart.core.transport.security.TlsIdentity;
import io.netty.buffer.ByteBufUtil;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Client of one node, for tools that do not join its cluster. Thread-safe. Methods block until the
 * node replies or the timeout expires.
 */
public final class OperatorClient implements AutoCloseable {

  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final StreamManager streams;
  private final NodeClient client;
  private final HostPort node;
  private final InetSocketAddress address;

  private OperatorClient(StreamManager streams, HostPort node, InetSocketAddress address) {
    this.streams = streams;
    this.client = new NodeClient(streams);
    this.node = node;
    this.address = address;
  }

  /**
   * Creates a client of the node at {@code HOST:PORT} with the certificate of these settings. Sends
   * nothing yet.
   *
   * @throws IllegalArgumentException if that is not an address
   * @throws RuntimeFailure.Invalid if the host is unknown, the certificate is invalid, or there is
   *     none and the address is not a loopback address
   */
  public static OperatorClient of(String hostPort, NodeSettings settings) {
    HostPort node = HostPort.of(hostPort);
    InetSocketAddress address = NodeClient.resolve(node);
    Optional<TlsIdentity> identity = NodeIdentity.ofTool(settings, node);
    StreamManager streams = StreamManager.clientOnly(settings.kernel().transport(), identity);
    return new OperatorClient(streams, node, address);
  }

  /**
   * Returns the identity of the node. Requires no role.
   *
   * @throws RuntimeFailure.Unavailable if the node does not reply within 5 s
   */
  public Introduction introduction() {
    return ask(Introduction.class, new OperatorRequest.Introduce(), REPLY_TIMEOUT);
  }

  /**
   * Returns the cluster as the node sees it.
   *
   * @throws RuntimeFailure.Unavailable if the node does not reply within 5 s
   * @throws RuntimeFailure.Invalid if the node refuses the request; this applies to all following
   *     methods too
   */
  public Status status() {
    return ask(Status.class, new OperatorRequest.GetStatus(), REPLY_TIMEOUT);
  }

  /**
   * Returns the tasks that the node has submitted and those that it runs.
   *
   * @throws RuntimeFailure.Unavailable if the node does not reply within 5 s
   */
  public Tasks tasks() {
    return ask(Tasks.class, new OperatorRequest.GetTasks(), REPLY_TIMEOUT);
  }

  /**
   * Explains the state of a task. The node forwards the request to the task's submitter.
   *
   * @throws RuntimeFailure.Unavailable if the node does not reply within 5 s
   */
  public Explained why(TaskId task) {
    return ask(Explained.class, new OperatorRequest.Why(task, false), REPLY_TIMEOUT);
  }

  /**
   * Returns the events that the node recorded after the event with this number. If there are none,
   * waits for the next one.
   *
   * @param after 0 for all events that are kept
   * @param wait how long to wait for the next event; the node waits for at most 30 s
   * @throws RuntimeFailure.Unavailable if the node does not reply within 5 s after that time
   */
  public Events events(long after, Duration wait) {
    return ask(
        Events.class,
        new OperatorRequest.GetEvents(after, wait.toMillis()),
        wait.plus(REPLY_TIMEOUT));
  }

  /**
   * Makes the node leave the cluster once its tasks have ended or moved to other nodes, or previews
   * that.
   *
   * @param by the user named in the node's log
   * @throws RuntimeFailure.Unavailable if the node cannot be reached, in which case it does not
   *     drain
   * @throws RuntimeFailure.Indeterminate if the request was sent but the node does not reply within
   *     5 s
   * @throws RuntimeFailure.Invalid if the node is the only worker and {@code force} is false
   */
  public Drain drain(boolean dryRun, boolean force, String by) {
    var request = new OperatorRequest.Drain(dryRun, force, by);
    if (dryRun) {
      return ask(Drain.class, request, REPLY_TIMEOUT);
    }
    try {
      return send(Drain.class, request, REPLY_TIMEOUT);
    } catch (NoReplyException late) {
      throw new RuntimeFailure.Indeterminate(
          "the node at %s did not reply to the drain request within %d s (%s); it may be draining, as `cusinart status` of another node will show"
              .formatted(node, REPLY_TIMEOUT.toSeconds(), late.getMessage()));
    }
  }

  /**
   * Runs a computation from the node's class path.
   *
   * @throws RuntimeFailure.Unavailable if the node cannot be reached, in which case nothing was run
   * @throws RuntimeFailure.Indeterminate if the request was sent but there is no outcome within the
   *     timeout
   */
  public RunReply run(String computation, String inputJson, Duration timeout) {
    JsonLimit.check("the input", inputJson);
    try {
      return send(RunReply.class, new OperatorRequest.RunNamed(computation, inputJson), timeout);
    } catch (NoReplyException late) {
      throw new RuntimeFailure.Indeterminate(
          "there is no outcome of %s after %s (%s); it may still be running"
              .formatted(computation, timeout, late.getMessage()));
    }
  }

  /** Returns the names of the services on the node as a JSON array. Fails like {@link #query}. */
  public String services() {
    return query(ServiceCommands.DIRECTORY, "list", "{}", REPLY_TIMEOUT);
  }

  /**
   * Sends a command that changes nothing to a service on the node and returns the reply as JSON.
   *
   * @param verb the action, one word
   * @param json parameters as JSON
   * @param timeout how long the service may take
   * @throws RuntimeFailure.Unavailable if the node cannot be reached, has no such service or does
   *     not reply within 5 s after the timeout
   * @throws RuntimeFailure.Invalid if the command is too large, invalid or not allowed
   */
  public String query(String service, String verb, String json, Duration timeout) {
    return ask(
            ServiceReply.class, command(service, verb, json, timeout), timeout.plus(REPLY_TIMEOUT))
        .json();
  }

  /**
   * Sends a command that may change something to a service on the node and returns the reply as
   * JSON. Parameters are those of {@link #query}.
   *
   * @throws RuntimeFailure.Unavailable if the node cannot be reached or has no such service, in
   *     which case nothing was changed
   * @throws RuntimeFailure.Indeterminate if the command was sent but there is no reply within 5 s
   *     after the timeout; it may have been carried out
   * @throws RuntimeFailure.Invalid if the command is too large, invalid or not allowed
   */
  public String change(String service, String verb, String json, Duration timeout) {
    ServiceCommand command = command(service, verb, json, timeout);
    try {
      return send(ServiceReply.class, command, timeout.plus(REPLY_TIMEOUT)).json();
    } catch (NoReplyException late) {
      throw new RuntimeFailure.Indeterminate(
          "the node at %s did not reply to %s (%s); it may have been carried out, check before you repeat it"
              .formatted(node, command.description(), late.getMessage()));
    }
  }

  private static ServiceCommand command(
      String service, String verb, String json, Duration timeout) {
    int bytes = ByteBufUtil.utf8Bytes(json);
    if (bytes > OperatorCodec.MAX_COMMAND_JSON_BYTES) {
      throw new RuntimeFailure.Invalid(
          "the parameters of %s %s are %d bytes of JSON, over the limit of %d"
              .formatted(service, verb, bytes, OperatorCodec.MAX_COMMAND_JSON_BYTES));
    }
    return new ServiceCommand(service, verb, json, timeout.toMillis());
  }

  private <R extends OperatorReply> R ask(
      Class<R> type, OperatorRequest request, Duration timeout) {
    try {
      return send(type, request, timeout);
    } catch (NoReplyException late) {
      throw new RuntimeFailure.Unavailable(
          "the node at %s did not reply within %d s when asked for %s (%s)"
              .formatted(node, timeout.toSeconds(), request.description(), late.getMessage()),
          RETRY_DELAY);
    }
  }

  private <R extends OperatorReply> R send(
      Class<R> type, OperatorRequest request, Duration timeout) {
    var reply = NodeClient.castReply(type, client.ask(address, Optional.empty(), request, timeout));
    Duration most = timeout.plus(streams.settings().pool().negotiateTimeout()).plus(RETRY_DELAY);
    try {
      return reply.toCompletableFuture().get(most.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException failed) {
      throw failure(Objects.requireNonNullElse(failed.getCause(), failed));
    } catch (TimeoutException stuck) {
      throw new NoReplyException("nothing was received");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new NoReplyException("interrupted while waiting");
    }
  }

  private RuntimeException failure(Throwable cause) {
    return switch (cause) {
      case RuntimeFailure known -> known;
      case NoReplyException late -> late;
      case NegotiationFailure refused when refused.isAccountRefused() ->
          new RuntimeFailure.Invalid(String.valueOf(refused.getMessage()));
      case NegotiationFailure none ->
          new RuntimeFailure.Unavailable(
              "no node answers at %s (%s); %s".formatted(node, none.getMessage(), adviceOn(none)),
              RETRY_DELAY);
      default ->
          new RuntimeFailure.Unavailable(
              "%s does not reply as a node: %s; check that it is a node of this version"
                  .formatted(node, cause.getMessage()),
              RETRY_DELAY);
    };
  }

  private String adviceOn(NegotiationFailure failure) {
    if (failure.kind() != NegotiationFailure.Kind.CONNECTION_REFUSED) {
      return "check the address (the node's own port, not that for Redis or HTTP), the firewall, and that the certificate (--tls) is of that cluster";
    }
    return address.getAddress().isLoopbackAddress()
        ? "check that the node runs, and its address, which `cusinart up` and `cusinart node` print"
        : "check that the node runs, and listens on this address (node.host or node.bind) and port";
  }

  /** Closes the connections. Blocks briefly. */
  @Override
  public void close() {
    streams.close();
  }
}
