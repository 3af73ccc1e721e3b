package io.cusinart.core.code;

import io.cusinart.core.storage.datadir.TemporaryDirectory;
import io.cusinart.core.support.exit.ChildProcesses;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The child processes, temporary files, executors and shutdown hooks of one build, which must not
 * outlast its program. Thread-safe.
 */
final class ProgramResources {

  /** Time for a child process to end by itself after SIGTERM. */
  private static final Duration KILL_DELAY = Duration.ofSeconds(1);

  private static final int MIN_PRUNED_SIZE = 1_000;

  // Guarded by this object.
  private final Set<Process> processes = new HashSet<>();
  private final Set<Path> temporary = new HashSet<>();
  private final SequencedSet<File> deletedOnExit = new LinkedHashSet<>();
  private final Set<ExecutorService> executors = Collections.newSetFromMap(new WeakHashMap<>());
  private final List<Thread> hooks = new ArrayList<>();
  private final Map<Path, Path> copies = new HashMap<>();
  private int pruneAt = MIN_PRUNED_SIZE;

  private final OpenListings listings = new OpenListings();
  private final BuildLibraries libraries = new BuildLibraries();

  BuildLibraries libraries() {
    return libraries;
  }

  OpenListings listings() {
    return listings;
  }

  /** Records the result of a call that {@link CallSiteRewriter} tracks. */
  synchronized void track(Object created) {
    switch (created) {
      case Process process -> processes.add(process);
      case List<?> pipeline -> pipeline.forEach(this::track);
      case ExecutorService executor -> executors.add(executor);
      case File file -> track(file.toPath());
      case Path file when isInTemporaryDirectory(file) -> temporary.add(file);
      default -> {}
    }
    if (processes.size() + temporary.size() >= pruneAt) {
      processes.removeIf(process -> !process.isAlive());
      temporary.removeIf(Files::notExists);
      pruneAt = Math.max(MIN_PRUNED_SIZE, 2 * (processes.size() + temporary.size()));
    }
  }

  /** A file that was created in a directory of the program's choice may be meant to stay. */
  private static boolean isInTemporaryDirectory(Path file) {
    Path directory = Path.of(System.getProperty("java.io.tmpdir", "/tmp")).toAbsolutePath();
    return directory.equals(file.toAbsolutePath().getParent());
  }

  synchronized void deleteOnExit(File file) {
    deletedOnExit.add(file);
  }

  synchronized void addHook(Thread hook) {
    if (hook.isAlive() || hooks.contains(hook)) {
      throw new IllegalArgumentException("the hook is running or was registered before");
    }
    hooks.add(hook);
  }

  synchronized boolean removeHook(Thread hook) {
    return hooks.remove(hook);
  }

  /** Returns this build's temporary copy of a file, which has the same name. */
  synchronized Path copyOf(Path file) throws IOException {
    Path copy = copies.get(file);
    if (copy == null) {
      Path directory = TemporaryDirectory.create();
      temporary.add(directory);
      copy = Files.copy(file, directory.resolve(String.valueOf(file.getFileName())));
      copies.put(file, copy);
    }
    return copy;
  }

  /** Returns the shutdown hooks, and forgets them. */
  synchronized List<Thread> takeHooks() {
    List<Thread> taken = List.copyOf(hooks);
    hooks.clear();
    return taken;
  }

  /** Shuts the executors down, and interrupts their threads. */
  void stopExecutors() {
    List<ExecutorService> all;
    synchronized (this) {
      all = List.copyOf(executors);
    }
    all.forEach(ExecutorService::shutdownNow);
  }

  /** Ends the child processes and their descendants. Blocks for up to {@link #KILL_DELAY}. */
  void stopProcesses() {
    List<ProcessHandle> all;
    synchronized (this) {
      all =
          processes.stream()
              .filter(Process::isAlive)
              .flatMap(each ->
                  Stream.concat(
                      Stream.of(each.toHandle()),
                      ChildProcesses.descendantsOf(each.toHandle()).stream()))
              .toList();
    }
    all.forEach(ProcessHandle::destroy);
    CompletableFuture.allOf(
            all.stream().map(ProcessHandle::onExit).toArray(CompletableFuture[]::new))
        .thenApply(_ -> true)
        .completeOnTimeout(false, KILL_DELAY.toMillis(), TimeUnit.MILLISECONDS)
        .join();
    all.forEach(ProcessHandle::destroyForcibly);
  }

  /** Deletes the temporary files, and those that were to be deleted when the JVM exits. */
  synchronized void deleteFiles() {
    libraries.addMappedIn(
        Stream.concat(deletedOnExit.stream(), temporary.stream().map(Path::toFile)).toList());
    deletedOnExit.reversed().forEach(File::delete);
    deletedOnExit.clear();
    temporary.stream()
        .filter(each -> Files.exists(each, LinkOption.NOFOLLOW_LINKS))
        .forEach(TemporaryDirectory::delete);
    temporary.clear();
  }
}
