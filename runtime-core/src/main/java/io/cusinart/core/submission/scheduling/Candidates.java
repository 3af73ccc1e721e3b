package io.cusinart.core.submission.scheduling;

import io.cusinart.api.Target;
import io.cusinart.core.submission.placement.AvoidedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The nodes from which a strategy chooses. Immutable.
 *
 * <p>Memory is bounded by the largest sample. The time is bounded too if every node may run the
 * task, which is the normal case: the sample is then drawn by index. Otherwise all nodes are
 * examined.
 *
 * @param nodes sorted as in the view
 * @param retried whether nodes are included that were already tried
 * @param busy the first {@link #LARGEST_SAMPLE} nodes that were drawn but have no capacity
 * @param avoided the first {@link #LARGEST_SAMPLE} nodes that are left out for their failures
 */
record Candidates(
    List<NodeView> nodes, boolean retried, List<NodeView> busy, List<AvoidedNode> avoided) {

  /** Maximum number of eligible nodes for which all are used instead of a sample. */
  static final int ALL_UP_TO = 4;

  /**
   * Maximum size of a sample. Larger ones hardly find better nodes, and the cost of a placement
   * must not grow with the cluster.
   */
  static final int LARGEST_SAMPLE = 16;

  /** The number of workers up to which a placement may visit all of them. */
  static final int VISITED_UP_TO = 32;

  Candidates(List<NodeView> nodes, boolean retried) {
    this(nodes, retried, List.of(), List.of());
  }

  /** Returns the candidates that pass a test of their capacity. */
  Candidates available(Predicate<NodeView> hasCapacity) {
    int passed = 0;
    while (passed < nodes.size() && hasCapacity.test(nodes.get(passed))) {
      passed++;
    }
    if (passed == nodes.size()) {
      return this;
    }
    var free = new ArrayList<NodeView>();
    var full = new ArrayList<>(busy);
    for (NodeView node : nodes) {
      if (hasCapacity.test(node)) {
        free.add(node);
      } else if (full.size() < LARGEST_SAMPLE) {
        full.add(node);
      }
    }
    return new Candidates(free, retried, full, avoided);
  }

  /** Returns the candidates that pass a test, or all if none does. */
  Candidates preferring(Predicate<NodeView> test) {
    List<NodeView> passed = nodes.stream().filter(test).toList();
    return passed.isEmpty() ? this : new Candidates(passed, retried, busy, avoided);
  }

  /** Returns the candidates that report the task's declared memory as free, or all if none does. */
  Candidates preferringFreeHeap(TaskRequest request) {
    long bytes = request.cost().memoryBytes();
    return bytes == 0 ? this : preferring(node -> node.reportsFreeHeap(bytes));
  }

  /**
   * Returns all eligible nodes if there are few or if {@code all} is set, otherwise a random sample
   * of them plus the submitter's own node. Nodes that were already tried are eligible only if there
   * are no others: they may have rejected the task only because their queue was full. Nodes that
   * report too little free heap are included if {@code all} is set or no other is untried. Workers
   * that wait for their removal are included only if there are no others.
   */
  static Candidates draw(
      ClusterView view, TaskRequest request, boolean all, RandomGenerator random) {
    Candidates drawn = drawEligible(view, request, all, random);
    return view.retiring().isEmpty()
        ? drawn
        : drawn.preferring(node -> !view.retiring().contains(node.info().incarnation()));
  }

  private static Candidates drawEligible(
      ClusterView view, TaskRequest request, boolean all, RandomGenerator random) {
    if (anyNodeMayRun(view, request)) {
      boolean everyone = all || view.upCount() <= ALL_UP_TO;
      return new Candidates(everyone ? view.allUp() : sample(view, random), false);
    }
    int fresh = 0;
    int heapInUse = 0;
    int tried = 0;
    for (int i = 0; i < view.upCount(); i++) {
      switch (IneligibilityReason.of(view.up(i), request)) {
        case NONE -> fresh++;
        case HEAP_IN_USE -> heapInUse++;
        case TRIED -> tried++;
        default -> {}
      }
    }
    if (heapInUse > 0 && (all || fresh == 0)) {
      return new Candidates(untried(view, request), false);
    }
    boolean retried = fresh == 0 && tried > 0;
    IneligibilityReason wanted = retried ? IneligibilityReason.TRIED : IneligibilityReason.NONE;
    int eligible = retried ? tried : fresh;
    if (all || eligible <= ALL_UP_TO) {
      return new Candidates(all(view, request, wanted, eligible), retried);
    }
    return new Candidates(sample(view, request, wanted, eligible, random), retried);
  }

  private static List<NodeView> untried(ClusterView view, TaskRequest request) {
    return view.allUp().stream()
        .filter(node ->
            switch (IneligibilityReason.of(node, request)) {
              case NONE, HEAP_IN_USE -> true;
              default -> false;
            })
        .toList();
  }

  /**
   * Returns whether so many workers may run the task that a placement should not visit them all.
   */
  static boolean areMany(ClusterView view, TaskRequest request) {
    return view.upCount() > VISITED_UP_TO && anyNodeMayRun(view, request);
  }

  /**
   * Returns the workers from which a figure of the whole cluster is estimated: a systematic sample
   * if there {@linkplain #areMany are many}, otherwise all that are up.
   */
  static List<NodeView> representatives(ClusterView view, TaskRequest request) {
    return areMany(view, request) ? evenlySpaced(view, VISITED_UP_TO).toList() : view.allUp();
  }

  /** Returns a systematic sample of the workers that are up, of which there must be more. */
  static Stream<NodeView> evenlySpaced(ClusterView view, int size) {
    return IntStream.range(0, size).mapToObj(i -> view.up(i * view.upCount() / size));
  }

  /** Returns whether every worker that is up may run the task. */
  private static boolean anyNodeMayRun(ClusterView view, TaskRequest request) {
    return request.target() instanceof Target.Anywhere
        && (request.excluded().isEmpty()
            || (view.upCount() > VISITED_UP_TO && request.excluded().sparesAll(view)))
        && request.cost().memoryBytes() <= view.leastHeapFreeBytes();
  }

  /**
   * Draws a uniform sample without replacement by Floyd's algorithm, with as many random numbers as
   * there are nodes in the sample. The submitter's own node is left out of the numbering and always
   * added.
   *
   * @see <a href="https://doi.org/10.1145/30401.315746">Bentley and Floyd, "A Sample of
   *     Brilliance"</a>
   */
  private static List<NodeView> sample(ClusterView view, RandomGenerator random) {
    int home = view.home();
    int others = home < 0 ? view.upCount() : view.upCount() - 1;
    int needed = sampleSize(view.upCount());
    int[] numbers = new int[needed];
    for (int i = 0; i < needed; i++) {
      int last = others - needed + i;
      int number = random.nextInt(last + 1);
      insert(numbers, i, contains(numbers, i, number) ? last : number);
    }
    var drawn = new ArrayList<NodeView>(needed + 1);
    boolean homeOut = home >= 0;
    for (int number : numbers) {
      if (homeOut && number >= home) {
        drawn.add(view.up(home));
        homeOut = false;
      }
      drawn.add(view.up(home >= 0 && number >= home ? number + 1 : number));
    }
    if (homeOut) {
      drawn.add(view.up(home));
    }
    return drawn;
  }

  private static boolean contains(int[] numbers, int count, int number) {
    for (int i = 0; i < count; i++) {
      if (numbers[i] == number) {
        return true;
      }
    }
    return false;
  }

  /** Inserts a number into the first {@code count} numbers, which are sorted. */
  private static void insert(int[] numbers, int count, int number) {
    int at = count;
    while (at > 0 && numbers[at - 1] > number) {
      numbers[at] = numbers[at - 1];
      at--;
    }
    numbers[at] = number;
  }

  private static List<NodeView> all(
      ClusterView view, TaskRequest request, IneligibilityReason wanted, int eligible) {
    var drawn = new ArrayList<NodeView>(eligible);
    for (int i = 0; i < view.upCount(); i++) {
      if (IneligibilityReason.of(view.up(i), request) == wanted) {
        drawn.add(view.up(i));
      }
    }
    return drawn;
  }

  /**
   * Draws a uniform sample without replacement in one pass and in order: selection sampling,
   * algorithm S in Knuth, "The Art of Computer Programming", volume 2, section 3.4.2.
   */
  private static List<NodeView> sample(
      ClusterView view,
      TaskRequest request,
      IneligibilityReason wanted,
      int eligible,
      RandomGenerator random) {
    int home = view.home();
    boolean withHome = home >= 0 && IneligibilityReason.of(view.up(home), request) == wanted;
    int needed = sampleSize(eligible);
    int remaining = withHome ? eligible - 1 : eligible;
    var drawn = new ArrayList<NodeView>(needed + 1);
    for (int i = 0; i < view.upCount(); i++) {
      NodeView node = view.up(i);
      if (IneligibilityReason.of(node, request) != wanted) {
        continue;
      }
      if (i == home) {
        drawn.add(node);
      } else if (random.nextInt(remaining--) < needed) {
        drawn.add(node);
        needed--;
      }
    }
    return drawn;
  }

  /**
   * Returns the size of the sample without the submitter's own node: ⌈√n⌉, at least 2 and at most
   * {@link #LARGEST_SAMPLE}.
   */
  static int sampleSize(int eligible) {
    return Math.clamp((int) Math.ceil(Math.sqrt(eligible)), 2, LARGEST_SAMPLE);
  }
}
