package io.cusinart.core.code;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The threads, native libraries and directory listings that outlast builds. Keeps no build in
 * memory. Thread-safe.
 */
public final class BuildRemains {
  private static final int MAX_LISTINGS = 1_000;

  /**
   * Fewer threads are forgotten once their build was collected. They may belong to a service or to
   * the JDK, and a task has only happened to start them.
   */
  private static final int MANY_THREADS = 32;

  /**
   * A thread that a task of a program has started, and that runs after its build was unloaded.
   *
   * @param ofLibrary whether it belongs to a native library, so that the program cannot stop it
   */
  public record KeptThread(long program, Thread thread, boolean ofLibrary) {}

  /** The unclosed streams of {@code Files.list} from one line of a program. */
  public record Listings(long program, String line, long descriptors) {}

  private record Unloaded(
      long program, WeakReference<ClassLoader> loader, List<KeptThread> threads) {
    boolean isHarmless() {
      return threads.isEmpty() || (threads.size() < MANY_THREADS && loader.refersTo(null));
    }
  }

  private final LoadedBuilds loaded;
  private final LibraryRemains libraries = new LibraryRemains(MappedLibraries::read);

  // Guarded by this object.
  private final List<Unloaded> unloaded = new ArrayList<>();
  private List<Listings> listings = List.of();
  private long unloadCount;

  BuildRemains(LoadedBuilds loaded) {
    this.loaded = loaded;
  }

  synchronized void onUnloaded(LoadedBuild build, List<Thread> threads) {
    BuildLibraries own = build.shippedLoader().resources().libraries();
    var loader = new WeakReference<ClassLoader>(build.loader());
    List<KeptThread> foreign =
        threads.stream()
            .filter(each -> !each.getName().startsWith("cusinart-"))
            .map(each -> new KeptThread(build.program(), each, own.owns(each)))
            .toList();
    unloaded.add(new Unloaded(build.program(), loader, new ArrayList<>(foreign)));
    own.deletedFiles()
        .forEach((path, bytes) ->
            libraries.add(new LibraryRemains.Copy(build.program(), path, bytes), loader));
    listings =
        Stream.concat(listings.stream(), listingsOf(build))
            .sorted(Comparator.comparingLong(Listings::descriptors).reversed())
            .limit(MAX_LISTINGS)
            .toList();
    unloadCount++;
  }

  private static Stream<Listings> listingsOf(LoadedBuild build) {
    return build.shippedLoader().resources().listings().unclosed(build.program());
  }

  /** Returns the threads that still run, and forgets the others. Must be called periodically. */
  public synchronized List<KeptThread> threads() {
    unloaded.forEach(build -> build.threads().removeIf(each -> !each.thread().isAlive()));
    unloaded.removeIf(Unloaded::isHarmless);
    return unloaded.stream().flatMap(build -> build.threads().stream()).toList();
  }

  /** Returns the native libraries of unloaded builds. */
  public LibraryRemains libraries() {
    return libraries;
  }

  /** Tests if a running program may have static fields on this worker. */
  public boolean hasBuildInUse() {
    return loaded.all().stream().anyMatch(LoadedBuild::isInUse);
  }

  /** Returns the unclosed listings of loaded and unloaded builds. */
  public synchronized List<Listings> listings() {
    return Stream.concat(listings.stream(), loaded.all().stream().flatMap(BuildRemains::listingsOf))
        .toList();
  }

  /** Returns the programs that have a loaded build or a thread on this worker. */
  public synchronized Set<Long> residentPrograms() {
    return Stream.concat(
            unloaded.stream().map(Unloaded::program),
            loaded.all().stream().map(LoadedBuild::program))
        .collect(Collectors.toSet());
  }

  /** Returns how many builds have been unloaded. */
  public synchronized long unloadCount() {
    return unloadCount;
  }
}
