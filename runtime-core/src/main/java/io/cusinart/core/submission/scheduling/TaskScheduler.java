package io.cusinart.core.submission.scheduling;

import io.cusinart.api.KeyOwners;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.Target;
import io.cusinart.core.balancing.BalancingStrategy;
import io.cusinart.core.balancing.CostAware;
import io.cusinart.core.balancing.LeastLoaded;
import io.cusinart.core.balancing.LocalFirst;
import io.cusinart.core.balancing.RoundRobin;
import io.cusinart.core.balancing.ScoredNode;
import io.cusinart.core.balancing.WeightedRandom;
import io.cusinart.core.settings.SchedulingSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Decides on which node a task runs. Immutable and thread-safe.
 *
 * <p>A node is eligible if it is a worker, up, selected by the target, has the classes of the task,
 * was not tried yet, and has a heap of at least the declared memory. Nodes that report this memory
 * as free are preferred. If all nodes that would be eligible were already tried, they become
 * eligible again. The strategy chooses among all eligible nodes if there are up to four, otherwise
 * among a random sample of ⌈√n⌉, at most 16, and the submitter's own node.
 */
public final class TaskScheduler {

  private static final int REASONS_SHOWN = 3;
  private static final List<BalancingStrategy> BUILT_IN =
      List.of(
          new CostAware(),
          new LeastLoaded(),
          new RoundRobin(),
          new WeightedRandom(),
          new LocalFirst());

  private static final BalancingStrategy FALLBACK = new CostAware();

  private final BalancingStrategy strategy;
  private final String name;
  private final boolean wantsAll;
  private final boolean builtIn;
  private final Consumer<String> warnings;
  private final Prediction prediction;
  private final KeyOwnerResolver owners;

  private record Choice(ScoredNode node, String strategy) {}

  private TaskScheduler(
      SchedulingSettings settings, BalancingStrategy strategy, Consumer<String> warnings) {
    this(strategy, warnings, new Prediction(settings), KeyOwnerResolver.NONE);
  }

  private TaskScheduler(
      BalancingStrategy strategy,
      Consumer<String> warnings,
      Prediction prediction,
      KeyOwnerResolver owners) {
    this.strategy = strategy;
    // The name is requested only here, so that an exception reaches the caller that provided the
    // strategy.
    this.name = strategy.name();
    this.wantsAll = strategy.wantsAll();
    this.builtIn = BUILT_IN.stream().anyMatch(each -> each.getClass() == strategy.getClass());
    this.warnings = warnings;
    this.prediction = prediction;
    this.owners = owners;
  }

  /**
   * Creates a scheduler with the strategy named in the settings.
   *
   * @throws IllegalArgumentException if there is no such strategy
   */
  public static TaskScheduler create(SchedulingSettings settings) {
    for (BalancingStrategy each : BUILT_IN) {
      if (each.name().equals(settings.strategy())) {
        return new TaskScheduler(settings, each, _ -> {});
      }
    }
    throw new IllegalArgumentException(
        "cusinart.scheduling.strategy must be one of %s but is [%s]"
            .formatted(String.join(", ", SchedulingSettings.STRATEGIES), settings.strategy()));
  }

  /**
   * Creates a scheduler with a custom strategy, ignoring the one named in the settings. If the
   * strategy throws or returns an invalid index, the cost-aware strategy decides instead.
   *
   * @param warnings receives a message for each such decision, on the calling thread
   */
  public static TaskScheduler create(
      SchedulingSettings settings, BalancingStrategy strategy, Consumer<String> warnings) {
    return new TaskScheduler(settings, strategy, warnings);
  }

  /**
   * Returns a scheduler that sends tasks whose target names a key to the owner of the key.
   *
   * @param known called once for each such decision
   * @param ownerWarnings receives a message when {@code known} throws, on the calling thread
   */
  public TaskScheduler withOwners(KeyOwners known, Consumer<String> ownerWarnings) {
    return new TaskScheduler(
        strategy, warnings, prediction, new KeyOwnerResolver(Optional.of(known), ownerWarnings));
  }

  /** Returns whether the owners of a target's keys are known; if not, no node matches it. */
  public boolean knowsOwners(Target.OwnerOf target) {
    return owners
        .known()
        .filter(known ->
            !(known instanceof KeyOwnerRegistry services && services.find(target).isEmpty()))
        .isPresent();
  }

  /**
   * Returns whether the target names a key of one of the node's services, which replace an owner
   * that is unknown or gone by themselves.
   */
  public boolean failsOver(Target target) {
    return target instanceof Target.OwnerOf ownerOf
        && owners.known().orElse(null) instanceof KeyOwnerRegistry services
        && services.isOfService(ownerOf);
  }

  /** Returns whether the target selects this node now, regardless of the node's state. */
  public boolean fits(NodeInfo node, Target target) {
    return IneligibilityReason.matches(node, target, owners.ownerOf(target));
  }

  /**
   * Places one attempt. Does not block. Memory is bounded regardless of the size of the cluster,
   * except for strategies that need all nodes.
   *
   * @param asked the request, in which the owner of a key is not set yet
   * @param outstanding the submitter's work in flight
   * @param costs the submitter's cost model
   * @param turn increases by one with each placement of this submitter
   * @param random source of randomness for sampling and for breaking ties
   */
  public Decision place(
      ClusterView view,
      TaskRequest asked,
      Outstanding outstanding,
      CostModel costs,
      long turn,
      RandomGenerator random) {
    TaskRequest request = owners.resolve(asked);
    Candidates drawn = Candidates.draw(view, request, wantsAll, random).preferringFreeHeap(request);
    if (drawn.nodes().isEmpty()) {
      return noNode(view, request);
    }
    return chooseAmong(
        view, drawn, ExpectedRun.of(request, costs, null), outstanding, turn, random);
  }

  /** Adds the owner of the key to a request whose target names a key. */
  public TaskRequest resolve(TaskRequest request) {
    return owners.resolve(request);
  }

  /** Returns whether the strategy is a built-in one, which never blocks. */
  public boolean hasBuiltInStrategy() {
    return builtIn;
  }

  boolean wantsAll() {
    return wantsAll;
  }

  boolean isCostAware() {
    return strategy instanceof CostAware;
  }

  /** Scores the candidates, of which there is at least one, and lets the strategy choose. */
  Decision.Chosen chooseAmong(
      ClusterView view,
      Candidates drawn,
      ExpectedRun expected,
      Outstanding outstanding,
      long turn,
      RandomGenerator random) {
    TaskRequest request = expected.request();
    var scored = new ArrayList<ScoredNode>(drawn.nodes().size());
    for (NodeView node : drawn.nodes()) {
      long run = expected.nanosOn(node.info().incarnation());
      LinkEstimate link = expected.linkTo(node.info().incarnation());
      scored.add(prediction.score(node, view.isHome(node), request, outstanding, run, link));
    }
    List<ScoredNode> candidates = Collections.unmodifiableList(scored);
    Choice choice = choose(candidates, turn, random);
    ScoredNode chosen = choice.node();
    var evidence =
        new PlacementTrace(
            view, request, drawn, expected.measured(), choice.strategy(), candidates);
    return new Decision.Chosen(
        chosen.node(),
        expected.outstandingNanos(chosen.runNanos()),
        expected.queuedNanos(chosen.runNanos()),
        expected.baseNanos(),
        evidence);
  }

  private Choice choose(List<ScoredNode> candidates, long turn, RandomGenerator random) {
    if (candidates.size() == 1) {
      return new Choice(candidates.getFirst(), name);
    }
    String warning;
    try {
      int index = strategy.choose(candidates, turn, random);
      if (index >= 0 && index < candidates.size()) {
        return new Choice(candidates.get(index), name);
      }
      warning =
          String.format(
              Locale.ROOT,
              "must choose an index from 0 to %d but chose %d",
              candidates.size() - 1,
              index);
    } catch (RuntimeException | LinkageError | AssertionError thrown) {
      // An exception of user code must not end the calling actor or the task.
      warning = "threw " + thrown;
    }
    warnings.accept(
        "balancing strategy [%s] %s; cost-aware decides instead".formatted(name, warning));
    int index = FALLBACK.choose(candidates, turn, random);
    return new Choice(candidates.get(index), "%s instead of %s".formatted(FALLBACK.name(), name));
  }

  Decision.NoNode noNode(ClusterView view, TaskRequest request) {
    var none = new Candidates(List.of(), false);
    return new Decision.NoNode(
        reason(view.nodes(), request),
        new PlacementTrace(view, request, none, false, name, List.of()));
  }

  /**
   * Describes why no node is eligible, starting with the nodes that the target selects, as those
   * are the ones the caller expected. Other clients are named only if no worker is known.
   */
  private static String reason(List<NodeView> nodes, TaskRequest request) {
    if (nodes.isEmpty()) {
      return "no node is known yet";
    }
    List<NodeView> relevant =
        nodes.stream().filter(node -> node.info().worker() || isSelected(node, request)).toList();
    List<NodeView> described = relevant.isEmpty() ? nodes : relevant;
    String shown =
        described.stream()
            .sorted(
                Comparator.comparing(node ->
                    !IneligibilityReason.matches(node.info(), request.target(), request.owner())))
            .limit(REASONS_SHOWN)
            .map(node ->
                node.info().id()
                    + " "
                    + IneligibilityReason.of(node, request).describe(node, request))
            .collect(Collectors.joining("; "));
    int more = nodes.size() - Math.min(described.size(), REASONS_SHOWN);
    return String.format(
        Locale.ROOT,
        "none of %d known nodes can run it: %s%s",
        nodes.size(),
        shown,
        more > 0 ? String.format(Locale.ROOT, "; and %d more", more) : "");
  }

  private static boolean isSelected(NodeView node, TaskRequest request) {
    return !(request.target() instanceof Target.Anywhere)
        && IneligibilityReason.matches(node.info(), request.target(), request.owner());
  }

  long transferNanos(long bytes) {
    return prediction.transferNanos(bytes);
  }
}
