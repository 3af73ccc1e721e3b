package io.cusinart.testkit.junit;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.membership.NodeDirectory;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.support.retries.Polling;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * A cluster for all tests of a class ({@code @RegisterExtension} on a static field) or for each
 * test (on an instance field). It leaves no process, port or thread behind. Its methods are
 * thread-safe, but tests that share a cluster must not run in parallel.
 *
 * <p>{@link #local} is fast and cannot inject faults; {@link #processes} has both the cost and the
 * faults of real processes. When a test fails, the extension prints the seed of {@link #random()}
 * and a trace to standard output, one line per event: nodes that were seen to join, to be suspected
 * or to be removed, with the observers; injected faults; tasks that did not complete at their first
 * attempt; and the output of workers. Successful tests print nothing.
 *
 * <p>Time in a cluster is real, because its sockets and failure detectors cannot use a simulated
 * clock. To test how a computation handles deadlines and cancellation, use {@link
 * io.cusinart.testkit.computation.TaskHarness}.
 */
public abstract sealed class ClusterExtension
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback
    permits LocalClusterExtension, ProcessClusterExtension {

  /** System property that sets the seed of {@link #random()}, an integer. */
  public static final String SEED = "cusinart.test.seed";

  /** Timeout of the {@code await…} methods. */
  public static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private final long seed = Long.getLong(SEED, ThreadLocalRandom.current().nextInt());
  private final Map<String, Long> incarnations = new ConcurrentHashMap<>();
  private volatile Random random = new Random(seed);
  private volatile ClusterTrace trace = new ClusterTrace();
  private volatile @Nullable String owner;

  ClusterExtension() {}

  /**
   * Creates a cluster of 1 to 16 nodes in the JVM of the test, which starts within seconds like one
   * of {@link io.cusinart.core.Cusinart#local}. The nodes share a heap and a class loader, so they
   * cannot crash, hang or be disconnected individually.
   */
  public static LocalClusterExtension local(int nodes) {
    return new LocalClusterExtension(nodes, Map.of());
  }

  /**
   * Creates a cluster of 1 to 16 workers, each in its own JVM with the class path of the test, and
   * a client in the JVM of the test. All connections between them lead through relays. Linux only.
   */
  public static ProcessClusterExtension processes(int workers) {
    return new ProcessClusterExtension(workers, Map.of(), List.of(), false, false);
  }

  /**
   * Starts the cluster and blocks until all nodes see each other. If that fails, nothing is left
   * behind.
   */
  abstract void start(ClusterTrace newTrace);

  /** Stops the cluster. Blocks. */
  abstract void stop();

  abstract ExecutionEngine runningEngine();

  /**
   * Tests if the node of {@link #runningEngine} is a member. It may not be one while it rejoins.
   */
  abstract boolean isMember();

  /** Returns the cluster view of each running node in this JVM. */
  abstract Map<String, NodeDirectory> views();

  /** Returns the addresses of all nodes that can reply to requests. */
  abstract Map<String, String> addresses();

  abstract NodeSettings settings();

  /**
   * Returns an engine of the cluster: that of its first node, or of the client if the workers have
   * their own JVMs.
   */
  public final ExecutionEngine engine() {
    return new TracedEngine(runningEngine(), trace);
  }

  /**
   * Returns a random generator that is reset to {@link #seed()} before each test, so that a failure
   * can be reproduced with {@code -Dcusinart.test.seed}. This reproduces the choices of the test,
   * but not the timing of threads and networks.
   */
  public final Random random() {
    return random;
  }

  /**
   * Returns the seed of {@link #random()}: the value of {@link #SEED}, or else a different one in
   * each run.
   */
  public final long seed() {
    return seed;
  }

  /** Adds a line to the trace. */
  public final void note(String what) {
    trace.event(what);
  }

  /**
   * Waits until all nodes in this JVM see exactly this many workers up and healthy, and {@link
   * #engine()} can place tasks on them.
   *
   * @throws AssertionError after {@link #PATIENCE}, with the views of the nodes
   */
  public final void awaitMembers(int count) {
    await(
        String.format(Locale.ROOT, "%d members are up", count),
        () ->
            isMember()
                && views().values().stream().allMatch(each -> each.available().size() == count));
    views().values().stream().flatMap(each -> each.available().stream()).forEach(this::remember);
  }

  /**
   * Waits until all running nodes in this JVM are members and none of them lists the given node any
   * longer. This refers to its incarnation before the last fault; the node may already have
   * rejoined as a new incarnation.
   *
   * @throws AssertionError after {@link #PATIENCE}, with the views of the nodes
   */
  public final void awaitRemoved(String name) {
    Long incarnation = incarnations.get(name);
    if (incarnation == null) {
      throw new IllegalArgumentException(
          "[%s] was never seen up; the nodes that were are %s"
              .formatted(name, incarnations.keySet()));
    }
    await(
        name + " is removed",
        () ->
            views().entrySet().stream()
                .allMatch(each -> knowsItself(each) && !knows(each.getValue(), incarnation)));
  }

  private static boolean knows(NodeDirectory view, long incarnation) {
    return view.nodes().stream().anyMatch(each -> each.incarnation() == incarnation);
  }

  // Tests if the view contains the node itself. A node that was removed has an empty view, which
  // says nothing about other nodes.
  private static boolean knowsItself(Map.Entry<String, NodeDirectory> view) {
    return view.getValue().nodes().stream()
        .anyMatch(
            each -> each.id().value().equals(view.getKey()) && each.state() != NodeState.DOWN);
  }

  /**
   * Waits until the condition is true. Blocks, and checks the condition every few milliseconds.
   *
   * @param what a description for the trace and the error message
   * @throws AssertionError after {@link #PATIENCE}, or if the thread is interrupted
   */
  public final void await(String what, BooleanSupplier condition) {
    if (!Polling.await(PATIENCE, POLL_INTERVAL, condition)) {
      throw new AssertionError(
          "not fulfilled within %d s: %s; the nodes seen are %s"
              .formatted(PATIENCE.toSeconds(), what, describeViews()));
    }
    trace.event(what);
  }

  private String describeViews() {
    var text = new StringBuilder();
    views()
        .forEach((node, view) -> {
          text.append(text.isEmpty() ? "by " : "; by ").append(node).append(':');
          view.nodes()
              .forEach(each -> text.append(' ').append(each.id()).append(' ').append(each.state()));
        });
    return text.toString();
  }

  /** Records the current incarnation of the node with this name, for {@link #awaitRemoved}. */
  final void rememberIncarnation(String name) {
    views().values().stream()
        .flatMap(each -> each.available().stream())
        .filter(each -> each.id().value().equals(name))
        .forEach(this::remember);
  }

  private void remember(NodeInfo node) {
    incarnations.put(node.id().value(), node.incarnation());
  }

  @Override
  public final void beforeAll(ExtensionContext context) {
    startOnce(context);
  }

  @Override
  public final void beforeEach(ExtensionContext context) {
    startOnce(context);
    random = new Random(seed);
    trace.event("begin of " + context.getDisplayName());
  }

  private void startOnce(ExtensionContext context) {
    if (owner != null) {
      return;
    }
    trace = new ClusterTrace();
    try {
      start(trace);
    } catch (RuntimeException | Error failed) {
      print(context, List.of());
      throw failed;
    }
    owner = context.getUniqueId();
    views().values().stream().flatMap(each -> each.available().stream()).forEach(this::remember);
  }

  @Override
  public final void afterEach(ExtensionContext context) {
    context
        .getExecutionException()
        .filter(each -> !(each instanceof TestAbortedException))
        .ifPresent(failed -> {
          trace.event("FAILED: " + failed);
          print(context, nodeLogs());
        });
    stopIfOwner(context);
  }

  private List<ClusterTrace.Line> nodeLogs() {
    var logs = new NodeLogs();
    addresses().forEach((node, address) -> logs.fetch(node, address, settings()));
    return logs.lines();
  }

  private void print(ExtensionContext context, List<ClusterTrace.Line> others) {
    System.out.printf(
        Locale.ROOT,
        "The cluster of %s; reproduce its seed with -D%s=%d%n",
        context.getDisplayName(),
        SEED,
        seed);
    trace.print(System.out, others);
  }

  @Override
  public final void afterAll(ExtensionContext context) {
    stopIfOwner(context);
  }

  private void stopIfOwner(ExtensionContext context) {
    if (context.getUniqueId().equals(owner)) {
      owner = null;
      incarnations.clear();
      stop();
    }
  }
}
