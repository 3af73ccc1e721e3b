package io.cusinart.core.joining;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.joining.JoinDecision.Claim;
import io.cusinart.core.joining.JoinDecision.Form;
import io.cusinart.core.joining.JoinDecision.GiveUp;
import io.cusinart.core.joining.JoinDecision.Join;
import io.cusinart.core.joining.JoinDecision.JoinInput;
import io.cusinart.core.joining.JoinDecision.JoinIntent;
import io.cusinart.core.joining.JoinDecision.Wait;
import io.cusinart.core.joining.introductions.IntroductionClient;
import io.cusinart.core.joining.introductions.IntroductionReply;
import io.cusinart.core.joining.introductions.IntroductionReply.Introduced;
import io.cusinart.core.operator.NodeClient;
import io.cusinart.core.operator.OperatorReply.Introduction;
import io.cusinart.core.operator.OperatorRequest;
import io.cusinart.core.settings.HostPort;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.JoinSeedNodes;

/**
 * Joins the cluster of the seeds, or forms one, as {@link JoinDecision} decides. Not thread-safe.
 */
final class ClusterJoiner {

  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  /** Pekko sends its request to join, with its configuration, to every member that it is given. */
  private static final int MAX_CONTACTS = 3;

  /**
   * The node that wants to join.
   *
   * @param self its introduction to other nodes
   * @param address its own address
   * @param seeds resolves the addresses from its settings
   * @param announced the nodes that have announced themselves to it
   * @param remembered addresses of the members that it knew when it last ran
   * @param formAfter time to wait for silent nodes before forming a cluster without them
   * @param returns whether it was a member earlier in this process; if so, it never gives up
   */
  record Candidate(
      Introduction self,
      HostPort address,
      SeedLookup seeds,
      AnnouncedNodes announced,
      List<HostPort> remembered,
      Duration formAfter,
      boolean returns) {}

  private final Candidate candidate;
  private final Introduction self;
  private final IntroductionClient probe;
  private final Cluster cluster;
  private final Consumer<String> onWait;
  private final Consumer<JoinIntent> onIntent;

  /** The incarnations that have received this node's announcement. */
  private final Set<Long> informed = new HashSet<>();

  /**
   * Creates a joiner for the candidate.
   *
   * @param onWait called repeatedly with the reason why the node is not a member yet
   * @param onIntent called with the intent that is to be announced to other nodes
   */
  ClusterJoiner(
      Candidate candidate,
      NodeClient client,
      Cluster cluster,
      Consumer<String> onWait,
      Consumer<JoinIntent> onIntent) {
    this.candidate = candidate;
    this.self = candidate.self();
    this.probe = new IntroductionClient(client);
    this.cluster = cluster;
    this.onWait = onWait;
    this.onIntent = onIntent;
  }

  /**
   * Starts to join a cluster, or forms one. Blocks until the decision has been made.
   *
   * @param timeout time limit for the decision
   * @param inviter the member whose invitation the node has accepted. It is asked first, because
   *     the seeds may lead back to the cluster that the node has left
   * @throws RuntimeFailure.Unavailable if the timeout expires before a decision
   * @throws RuntimeFailure.Invalid if the seeds belong to another cluster
   */
  void startJoining(Duration timeout, Optional<HostPort> inviter) {
    long startNanos = System.nanoTime();
    if (joinThroughMemberAmong(inviter.stream()) || joinThroughFirstSeeds()) {
      return;
    }
    boolean claimed = false;
    while (true) {
      Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
      JoinInput input = askAll(elapsed, claimed);
      JoinDecision decision = JoinDecision.of(input);
      if (decision instanceof Wait || decision instanceof Claim) {
        announceTo(input.searchingReplicas());
      }
      claimed = decision instanceof Claim || decision instanceof Form;
      onIntent.accept(claimed ? JoinIntent.claim(self) : input.intent());
      switch (decision) {
        case Claim _ -> {} // Asks again immediately, now that the other nodes can see the claim.
        case Join(List<String> actors) -> {
          joinThrough(actors);
          return;
        }
        case Form _ -> {
          joinThrough(List.of(self.actors()));
          return;
        }
        case GiveUp(String why) -> {
          if (!candidate.returns()) {
            throw new RuntimeFailure.Invalid(notJoined(why));
          }
          pauseBeforeRetry(why, elapsed, timeout);
        }
        case Wait(String why) -> pauseBeforeRetry(why, elapsed, timeout);
      }
    }
  }

  /**
   * Asks only the first few of many known nodes, and joins if one of them is a member. Most nodes
   * join a running cluster, and need not connect to all its members for that.
   */
  private boolean joinThroughFirstSeeds() {
    List<HostPort> known =
        Stream.concat(
                candidate.seeds().resolve().addresses().stream(), candidate.remembered().stream())
            .distinct()
            .toList();
    return known.size() > 2 * MAX_CONTACTS
        && joinThroughMemberAmong(known.stream().limit(MAX_CONTACTS));
  }

  private boolean joinThroughMemberAmong(Stream<HostPort> addresses) {
    List<IntroductionReply> replies = awaitReplies(addresses.map(probe::ask).toList());
    var input =
        new JoinInput(self, replies, List.of(), Duration.ZERO, candidate.formAfter(), false);
    if (JoinDecision.of(input) instanceof Join(List<String> actors)) {
      onIntent.accept(input.intent());
      joinThrough(actors);
      return true;
    }
    return false;
  }

  private void pauseBeforeRetry(String why, Duration elapsed, Duration timeout) {
    onWait.accept(why);
    if (elapsed.compareTo(timeout) >= 0 || Thread.currentThread().isInterrupted()) {
      throw new RuntimeFailure.Unavailable(notJoined(why), Duration.ofSeconds(1));
    }
    LockSupport.parkNanos(RETRY_DELAY.toNanos());
  }

  private String notJoined(String why) {
    return "node %s could not join cluster %s: %s".formatted(self.node(), self.cluster(), why);
  }

  private void joinThrough(List<String> actors) {
    List<Address> addresses =
        actors.stream()
            .limit(MAX_CONTACTS)
            .map(each -> "pekko://%s@%s".formatted(self.cluster(), each))
            .map(AddressFromURIString::parse)
            .toList();
    cluster.manager().tell(new JoinSeedNodes(addresses));
  }

  private JoinInput askAll(Duration elapsed, boolean claimed) {
    SeedLookup.SeedAddresses resolved = candidate.seeds().resolve();
    List<CompletableFuture<IntroductionReply>> seeds =
        Stream.concat(resolved.addresses().stream(), candidate.announced().addresses().stream())
            .distinct()
            .map(probe::ask)
            .toList();
    List<CompletableFuture<IntroductionReply>> remembered =
        candidate.remembered().stream().map(probe::ask).toList();
    return new JoinInput(
        self,
        awaitReplies(seeds),
        resolved.names(),
        awaitReplies(remembered),
        elapsed,
        candidate.formAfter(),
        claimed);
  }

  /** Waits for the replies, so that the replicas know this node before it asks them again. */
  private void announceTo(List<Introduced> replicas) {
    OperatorRequest announcement = AnnouncedNodes.announcementOf(candidate.address());
    List<CompletableFuture<IntroductionReply>> requests =
        replicas.stream()
            .filter(each -> !informed.contains(each.introduction().incarnation()))
            .map(each -> probe.ask(each.seed(), announcement))
            .toList();
    for (IntroductionReply reply : awaitReplies(requests)) {
      if (reply instanceof Introduced(_, Introduction receiver)) {
        informed.add(receiver.incarnation());
      }
    }
  }

  private static List<IntroductionReply> awaitReplies(
      List<CompletableFuture<IntroductionReply>> requests) {
    return requests.stream().map(CompletableFuture::join).toList();
  }
}
