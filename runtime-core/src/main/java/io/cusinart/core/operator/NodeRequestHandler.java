package io.cusinart.core.operator;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.TaskId;
import io.cusinart.core.engine.ClusterExecutionEngine;
import io.cusinart.core.execution.WorkerPools;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.operator.OperatorReply.Explained;
import io.cusinart.core.operator.OperatorReply.Introduction;
import io.cusinart.core.operator.OperatorReply.NodeLine;
import io.cusinart.core.operator.OperatorReply.Status;
import io.cusinart.core.protocol.context.JobInput;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Handles the requests of operators and other nodes after this node has started. Thread-safe.
 * Clients have this handler too, since they submit tasks that others ask about.
 */
public final class NodeRequestHandler implements OperatorService.RequestHandler {

  private static final Duration SUBMITTER_TIMEOUT = Duration.ofSeconds(4);

  /**
   * The parts of the node that are needed for the replies.
   *
   * @param introduction returns the current identity of this node
   * @param leader returns {@code HOST:PORT} of the member that leads changes of membership, or an
   *     empty string
   * @param workerPools empty on a client
   * @param loader loads the classes of named computations
   */
  public record NodeContext(
      Supplier<Introduction> introduction,
      Supplier<String> leader,
      NodeManager nodes,
      NodeStatusView statusView,
      ClusterExecutionEngine engine,
      Optional<WorkerPools> workerPools,
      ClassLoader loader,
      NodeClient client) {}

  private final NodeContext context;
  private final NamedComputations computations;

  /** Creates a handler for this node. */
  public NodeRequestHandler(NodeContext context) {
    this.context = context;
    this.computations = new NamedComputations(context.engine(), context.loader());
  }

  @Override
  public CompletionStage<OperatorReply> handle(OperatorRequest request) {
    return switch (request) {
      case OperatorRequest.Introduce _ -> completed(context.introduction().get());
      case OperatorRequest.GetStatus _ -> context.statusView().refresh().thenApply(_ -> status());
      case OperatorRequest.GetTasks _ ->
          completed(
              TaskList.of(
                  context.introduction().get().node(), context.engine(), context.workerPools()));
      case OperatorRequest.Why why -> why(why);
      case OperatorRequest.RunNamed(String computation, String inputJson) ->
          computations.run(computation, inputJson).thenApply(reply -> reply);
      case OperatorRequest.GetEvents _ ->
          OperatorService.refused("this node does not record events");
      // The following requests are handled by other handlers before they reach this one.
      case OperatorRequest.Drain _ ->
          OperatorService.refused("this node cannot be drained by request");
      case OperatorRequest.Invite _ ->
          OperatorService.refused("this node does not join another cluster by invitation");
      case OperatorRequest.GetSetting _,
          OperatorRequest.SetSetting _,
          OperatorRequest.GetHistory _ ->
          OperatorService.refused("this node has no live settings");
      case OperatorRequest.ServiceCommand _, OperatorRequest.BinaryCommand _ ->
          OperatorService.refused("this node takes no commands for services");
    };
  }

  private static CompletionStage<OperatorReply> completed(OperatorReply reply) {
    return CompletableFuture.completedStage(reply);
  }

  private Status status() {
    Introduction self = context.introduction().get();
    List<NodeLine> lines =
        context.nodes().nodes().stream()
            .map(each ->
                context
                    .statusView()
                    .lineOf(
                        each, self.incarnation(), context.nodes().versionOf(each.incarnation())))
            .toList();
    return new Status(self.cluster(), self.node(), context.leader().get(), lines);
  }

  private CompletionStage<OperatorReply> why(OperatorRequest.Why why) {
    TaskId task = why.task();
    if (task.submitter() == context.introduction().get().incarnation()) {
      return completed(explain(task));
    }
    Optional<NodeInfo> submitter =
        context.nodes().nodes().stream()
            .filter(each -> each.incarnation() == task.submitter())
            .findFirst();
    if (why.passedOn() || submitter.isEmpty()) {
      return completed(
          Explained.unknown(
              task,
              "its submitter [%x] is no longer a member, and no other node has a record of it"
                  .formatted(task.submitter())));
    }
    return forward(task, submitter.get());
  }

  private Explained explain(TaskId task) {
    String self = context.introduction().get().node();
    return context
        .engine()
        .trace(task)
        .map(story ->
            new Explained(
                task.toString(),
                self,
                story.explanation().state(),
                JsonLimit.shorten(story.inputOf(task).map(JobInput::describe).orElse("") + story)))
        .orElseGet(() ->
            Explained.unknown(
                task,
                "its submitter %s has no record of it; only the last 1,000 completed tasks are kept"
                    .formatted(self)));
  }

  private CompletionStage<OperatorReply> forward(TaskId task, NodeInfo submitter) {
    return context
        .client()
        .askListed(submitter, new OperatorRequest.Why(task, true), SUBMITTER_TIMEOUT)
        .exceptionally(_ ->
            Explained.unknown(
                task,
                String.format(
                    Locale.ROOT,
                    "its submitter %s did not reply within %d s; try again",
                    submitter.id(),
                    SUBMITTER_TIMEOUT.toSeconds())));
  }
}
