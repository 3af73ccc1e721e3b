package io.cusinart.core.submission.routing;

import io.cusinart.api.NodeId;
import io.cusinart.api.Outcome;
import io.cusinart.core.facts.Fact;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.submission.ClusterViewBuilder;
import io.cusinart.core.submission.PendingTasks;
import io.cusinart.core.submission.task.AttemptResult;
import io.cusinart.core.support.mailbox.Mailbox;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes replies to the pending tasks. Thread-safe. */
final class ReplyHandler {

  /** Suggested delay before a retry, after which a node that has the classes may have joined. */
  private static final Duration INCOMPATIBLE_RETRY_AFTER = Duration.ofSeconds(1);

  private static final Reply.Timing NO_TIME = new Reply.Timing(0, 0);

  private final PendingTasks submissions;
  private final ClusterViewBuilder views;
  private final Consumer<Fact> facts;

  /**
   * Creates a handler.
   *
   * @param facts publishes facts that other submitters need too
   */
  ReplyHandler(PendingTasks submissions, ClusterViewBuilder views, Consumer<Fact> facts) {
    this.submissions = submissions;
    this.views = views;
    this.facts = facts;
  }

  /** Handles a reply on the submitter actor's thread. */
  void handle(Reply received) {
    Reply reply = observeWrites(received);
    if (!handleResult(
        reply, views::updateLoad, missing -> submissions.attemptMissing(missing.key()))) {
      handleOther(reply);
      submissions.requestDispatch();
    }
  }

  /**
   * Handles a reply from a channel, on its event loop, or from this node's own worker pools, on
   * their threads. Results are handled immediately. All other replies go to the submitter actor,
   * since they may cause a placement, which can run user code.
   */
  void handleDirectly(Reply received, Mailbox<SubmitterActor.Command> submitter) {
    Reply reply = observeWrites(received);
    if (!handleResult(
        reply,
        load -> submitter.tell(new SubmitterActor.LoadArrived(load)),
        missing -> submitter.tell(new SubmitterActor.Replied(missing)))) {
      submitter.tell(new SubmitterActor.Replied(reply));
    }
  }

  /** Handles the replies of one frame of a channel, and sends held tasks, on its event loop. */
  void handleFrame(List<Reply> replies, Mailbox<SubmitterActor.Command> submitter) {
    submissions.completeInBatch(() -> {
      for (Reply reply : replies) {
        handleDirectly(reply, submitter);
      }
    });
  }

  /** Adds the writes of a reply to the session, and returns the reply without them. */
  private Reply observeWrites(Reply reply) {
    if (reply instanceof Reply.WithWrites(Reply inner, StateToken writes)) {
      submissions.observeWrites(inner, writes);
      return inner;
    }
    return reply;
  }

  private boolean handleResult(
      Reply reply, Consumer<LoadReport> loads, Consumer<Reply.Missing> missing) {
    return switch (reply) {
      case Reply.Completed done -> {
        submissions.attemptEnded(
            done.key(), new AttemptResult.Returned(done.reused()), done.timing(), done.result());
        yield reportLoad(loads, done.load());
      }
      case Reply.Partial(AttemptKey key, Reply.Results results, Reply.Timing timing) -> {
        submissions.elementsEnded(key, results, timing, false, missing);
        yield true;
      }
      case Reply.Finished done -> {
        submissions.elementsEnded(done.key(), done.results(), done.timing(), true, missing);
        yield reportLoad(loads, done.load());
      }
      default -> false;
    };
  }

  // Must be called after the result was handled. The load report does not include the completed
  // task, so the outstanding work that is stored with the report must not include it either.
  private static boolean reportLoad(Consumer<LoadReport> loads, @Nullable LoadReport load) {
    if (load != null) {
      loads.accept(load);
    }
    return true;
  }

  private void handleOther(Reply reply) {
    switch (reply) {
      case Reply.Threw threw ->
          submissions.attemptEnded(
              threw.key(), computationFailed(threw), threw.timing(), Payload.EMPTY);
      case Reply.Unusable(AttemptKey key, String message) -> {
        NodeId node = views.nameOf(key.incarnation());
        attemptEnded(key, UnusableReplies.toResult(node, message, INCOMPATIBLE_RETRY_AFTER));
      }
      case Reply.Foreign(AttemptKey key, long identity, String message) -> {
        if (submissions.addIncompatibleClass(key.incarnation(), identity)) {
          facts.accept(new Fact.ForeignClass(key.incarnation(), identity));
        }
        String detail = "node %s: %s".formatted(views.nameOf(key.incarnation()), message);
        attemptEnded(
            key,
            new AttemptResult.Refused(
                Outcome.Reason.NO_ELIGIBLE_NODE, detail, INCOMPATIBLE_RETRY_AFTER));
      }
      case Reply.Refused refused ->
          attemptEnded(
              refused.key(),
              new AttemptResult.Refused(refused.reason(), refused.detail(), refused.retryAfter()));
      case Reply.GivenUp(AttemptKey key, boolean started) ->
          attemptEnded(key, new AttemptResult.GivenUp(started));
      case Reply.Missing(AttemptKey key) -> submissions.attemptMissing(key);
      case Reply.Reported report when report.key().equals(Reply.WithWrites.REPORT_KEY) ->
          submissions.session().observe(StateToken.fromText(report.note()));
      case Reply.Reported(AttemptKey key, double fraction, String note) ->
          submissions.progressReported(key, fraction, note, views.nameOf(key.incarnation()));
      case Reply.Recalled recalled -> submissions.attemptRecalled(recalled);
      case Reply.Located place -> submissions.located(place);
      case Reply.Capacity capacity -> submissions.capacityReported(capacity);
      case Reply.HeapWarning warning -> submissions.heapWarning(warning);
      case Reply.Completed _, Reply.Partial _, Reply.Finished _, Reply.WithWrites _ ->
          throw new IllegalStateException("results are handled before other replies");
    }
  }

  private AttemptResult computationFailed(Reply.Threw threw) {
    NodeId node = views.nameOf(threw.key().incarnation());
    return new AttemptResult.Failed(
        threw.flaw().undecodedFailure(node), threw.retryAfterNanos(), threw.missingService());
  }

  private void attemptEnded(AttemptKey key, AttemptResult result) {
    submissions.attemptEnded(key, result, NO_TIME, Payload.EMPTY);
  }
}
