package io.cusinart.core.console;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.core.membership.NodeDirectory;
import io.cusinart.core.operator.NoReplyException;
import io.cusinart.core.operator.NodeClient;
import io.cusinart.core.operator.OperatorReply;
import io.cusinart.core.operator.OperatorRequest;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.transport.NegotiationFailure;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** Queries the other nodes of the cluster at their ports, all in parallel. Thread-safe. */
public final class PeerSettingsQuery implements PeerSettingsClient {

  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

  private final NodeDirectory nodes;
  private final LongSupplier self;
  private final NodeClient client;

  /**
   * Creates a query of the nodes in this directory.
   *
   * @param self returns the incarnation of this node, which is not queried
   */
  public PeerSettingsQuery(NodeDirectory nodes, LongSupplier self, NodeClient client) {
    this.nodes = nodes;
    this.self = self;
    this.client = client;
  }

  @Override
  public List<Reply> ask(OperatorRequest request) {
    List<CompletableFuture<Optional<Reply>>> replies =
        nodes.nodes().stream()
            .filter(each -> each.incarnation() != self.getAsLong())
            .map(each -> ask(each, request).thenApply(reply -> unlessIrrelevant(each, reply)))
            .toList();
    return replies.stream().map(CompletableFuture::join).flatMap(Optional::stream).toList();
  }

  /** Omits a client that lacks a module of the workers. It says that only as text. */
  private static Optional<Reply> unlessIrrelevant(NodeInfo node, Reply reply) {
    boolean lacksModule =
        !reply.done()
            && reply.lines().stream().anyMatch(line -> line.startsWith("there is no module ["));
    return Optional.of(reply).filter(_ -> node.worker() || !lacksModule);
  }

  private CompletableFuture<Reply> ask(NodeInfo node, OperatorRequest request) {
    return client
        .askListed(node, request, REPLY_TIMEOUT)
        .handle((reply, failed) ->
            failed == null ? replyOf(node.id(), reply) : failed(node, request, failed))
        .toCompletableFuture();
  }

  private static Reply replyOf(NodeId node, OperatorReply reply) {
    return switch (reply) {
      case OperatorReply.Setting(boolean done, List<String> lines) ->
          new Reply(node.value(), done, lines);
      case OperatorReply.ServiceReply forwarded -> replyOfConsole(node.value(), forwarded);
      case OperatorReply.Refused(String why) -> new Reply(node.value(), false, List.of(why));
      default -> new Reply(node.value(), false, List.of("unexpected reply: " + reply));
    };
  }

  private static Reply replyOfConsole(String node, OperatorReply.ServiceReply reply) {
    return switch (reply.result()) {
      case DONE -> {
        var view = CommandJson.read(reply.text(), ConfigurationView.class);
        yield new Reply(node, view.kind() == ConfigurationView.Kind.DONE, view.lines());
      }
      case INVALID, UNAVAILABLE, INDETERMINATE, CORRUPT ->
          new Reply(node, false, List.of(reply.text()));
    };
  }

  private static Reply failed(NodeInfo node, OperatorRequest request, Throwable failure) {
    Throwable cause = NegotiationFailure.causeOf(failure);
    boolean maybeChanged = cause instanceof NoReplyException && RemoteConsole.mayChange(request);
    String why =
        (maybeChanged
                ? "did not reply at %s, its value may have been changed (%s)"
                : "not reached at %s, its value may be unchanged (%s)")
            .formatted(node.address(), cause.getMessage());
    return new Reply(node.id().value(), false, List.of(why));
  }
}
