package io.cusinart.childjvms.isolation;

import io.cusinart.core.operator.debug.ChildRecorders;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Tells the child JVMs of a worker which recordings they must make. Thread-safe. */
final class RecordedChildren implements ChildRecorders {
  /** Limits the files of a job whose inputs crash one child after another. */
  static final int MAX_CHILDREN = 200;

  /** Shorter than the time for which the command waits for the start. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  /** A living child, and the folders of its recordings. */
  private record Child(ChildLink link, CompletableFuture<?> exit, List<String> folders) {
    Child plus(String folder) {
      return new Child(link, exit, Stream.concat(folders.stream(), Stream.of(folder)).toList());
    }

    Child minus(String folder) {
      return new Child(link, exit, folders.stream().filter(each -> !each.equals(folder)).toList());
    }

    /** A retired child does not answer, and writes its files before it exits. */
    CompletableFuture<?> sendFolders(Duration timeout) {
      CompletableFuture<byte[]> answer =
          link.call(call -> new ChildMessage.SetRecordings(call, folders), timeout);
      return CompletableFuture.anyOf(answer, exit).exceptionally(_ -> null);
    }
  }

  // Guarded by this object, which also keeps the messages to a child in order.
  private final Map<ChildLink, Child> children = new HashMap<>();
  private final Map<String, Integer> countByFolder = new HashMap<>();

  /**
   * Sends the first message to a new child, and keeps the child informed until it exits.
   *
   * @param setup returns the message with the folders of the recordings that are under way
   */
  synchronized void add(
      ChildLink link, CompletableFuture<?> exit, Function<List<String>, ChildMessage> setup) {
    countByFolder.replaceAll((_, count) -> count + 1);
    List<String> folders =
        countByFolder.keySet().stream()
            .filter(each -> countByFolder.getOrDefault(each, 0) <= MAX_CHILDREN)
            .toList();
    var _ = link.send(setup.apply(folders));
    children.put(link, new Child(link, exit, folders));
    var _ = exit.thenRun(() -> remove(link));
  }

  private synchronized void remove(ChildLink link) {
    children.remove(link);
  }

  @Override
  public synchronized CompletableFuture<Void> start(Path folder) {
    // A retired child gets no message, and runs no task.
    long active = children.keySet().stream().filter(ChildLink::isOpen).count();
    countByFolder.put(folder.toString(), (int) active);
    return update(child -> child.plus(folder.toString()), START_TIMEOUT);
  }

  @Override
  public synchronized CompletableFuture<Integer> stop(Path folder) {
    Integer count = countByFolder.remove(folder.toString());
    return update(child -> child.minus(folder.toString()), STOP_TIMEOUT)
        .thenApply(_ -> count == null ? 0 : count);
  }

  private CompletableFuture<Void> update(UnaryOperator<Child> change, Duration timeout) {
    children.replaceAll((_, child) -> change.apply(child));
    return CompletableFuture.allOf(
        children.values().stream()
            .map(child -> child.sendFolders(timeout))
            .toArray(CompletableFuture<?>[]::new));
  }
}
