package io.cusinart.state.replica;

import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.ProtocolFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Sends requests to the replicas on other workers. Thread-safe; never blocks. */
final class PeerReplicaClient {

  /** The size from which a worker is asked to read a bucket, of which it may have nearly all. */
  private static final int PULL_BYTES = 32 * 1_024;

  private final Predicate<PeerId> upgraded;
  private final Membership membership;
  private final PeerClient<PeerRequest, ReplicaReply> peers;

  /** Delays the requests to further nodes until the first ones count as slow. */
  private final CoarseTimer slow = new CoarseTimer(Duration.ofMillis(20));

  PeerReplicaClient(
      Membership membership,
      PeerClient<PeerRequest, ReplicaReply> peers,
      Predicate<PeerId> upgraded) {
    this.upgraded = upgraded;
    this.membership = membership;
    this.peers = peers;
  }

  /**
   * Sends a request to as many nodes as must confirm it. If they have not replied after a short
   * delay, sends it to all others too. This saves messages, since each one wakes threads on both
   * sides.
   *
   * @param needed returns how many nodes must confirm, given the number of other workers
   * @param heard receives each reply before it is counted, on a virtual thread if it holds a whole
   *     bucket
   * @return completes when enough nodes have confirmed, and fails as soon as that is impossible.
   *     May complete on an event loop, which must not run user code.
   */
  CompletionStage<Void> ask(
      ReplicaRequest question,
      IntUnaryOperator needed,
      Duration patience,
      Consumer<ReplicaReply> heard) {
    List<PeerId> others = inOrder(question.ordinal());
    int enough = needed.applyAsInt(others.size());
    var votes = new QuorumTracker(enough, others.size());
    Executor counting = question.asksForAll() ? CoarseTimer.ON_VIRTUAL_THREADS : Runnable::run;
    Consumer<PeerId> ask =
        each -> {
          var _ =
              call(each, question, patience, heard)
                  .whenCompleteAsync(
                      (answer, failed) -> count(votes, answer, failed, heard), counting);
        };
    int first = Math.clamp(enough, 0, others.size());
    others.subList(0, first).forEach(ask);
    if (first < others.size()) {
      slow.run(() -> {
        if (!votes.isOver()) {
          others.subList(first, others.size()).forEach(ask);
        }
      });
    }
    return votes.done();
  }

  private CompletionStage<ReplicaReply> call(
      PeerId peer, ReplicaRequest request, Duration patience, Consumer<ReplicaReply> heard) {
    if (request.asksForAll()) {
      return PeerReplica.readInParts(each -> peers.call(peer, each, patience), request, heard);
    }
    return request.news().size() > PULL_BYTES && upgraded.test(peer)
        ? peers.call(
            peer,
            new PeerRequest.Pull(membership.now().self().incarnation(), request.ordinal()),
            patience)
        : peers.call(peer, request, patience);
  }

  /**
   * Returns the other workers, suspected ones last. The order depends on the bucket, which spreads
   * the load.
   */
  private List<PeerId> inOrder(int ordinal) {
    MembershipView view = membership.now();
    var others = new ArrayList<>(view.others());
    Collections.rotate(others.subList(0, view.trustedOthers().size()), ordinal);
    return others;
  }

  private static void count(
      QuorumTracker votes,
      @Nullable ReplicaReply answer,
      @Nullable Throwable failed,
      Consumer<ReplicaReply> heard) {
    if (answer == null) {
      votes.no(
          failed == null ? "no answer" : String.valueOf(PeerClient.causeOf(failed).getMessage()));
    } else if (!answer.refusal().isEmpty()) {
      votes.no(answer.refusal());
    } else {
      try {
        heard.accept(answer);
        votes.yes();
      } catch (ProtocolFailure unreadable) {
        votes.no(String.valueOf(unreadable.getMessage()));
      }
    }
  }
}
