package io.cusinart.core.support.exit;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that a program has started and not closed. A launcher asks them for unfinished work,
 * because their shutdown hooks cannot change the exit status. Thread-safe.
 */
public final class OpenNodes implements AutoCloseable {

  private static final ThreadLocal<@Nullable OpenNodes> CURRENT = new InheritableThreadLocal<>();

  private final List<Supplier<Optional<String>>> nodes = new CopyOnWriteArrayList<>();

  private OpenNodes() {}

  /** Records the nodes of the calling thread, and of the threads that it starts from now on. */
  public static OpenNodes track() {
    var tracked = new OpenNodes();
    CURRENT.set(tracked);
    return tracked;
  }

  /**
   * Adds a node of the calling thread until it ends.
   *
   * @param abandon gives up the node's unfinished work, and describes the loss
   */
  public static void add(Supplier<Optional<String>> abandon, CompletionStage<?> ended) {
    OpenNodes tracked = CURRENT.get();
    if (tracked != null) {
      tracked.nodes.add(abandon);
      var _ = ended.thenRun(() -> tracked.nodes.remove(abandon));
    }
  }

  /** Gives up the unfinished work of all nodes, and describes the loss of each that had any. */
  public List<String> abandonUnfinished() {
    return nodes.stream().map(Supplier::get).flatMap(Optional::stream).toList();
  }

  /** Ends the recording for the calling thread. */
  @Override
  public void close() {
    CURRENT.remove();
  }
}
