package io.cusinart.core.code;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The temporary copies of native libraries that stay loaded after their builds. Thread-safe.
 *
 * <p>The JVM closes a library when its class loader was collected, which a global JNI reference
 * prevents. Even then the system may keep it mapped, as glibc does with many C++ libraries. Without
 * a list of the mappings, only the first case is found.
 */
public final class LibraryRemains {

  /** A library that is mapped for this many checks after its loader was collected stays mapped. */
  private static final int MAX_CHECKS = 60;

  /** A loaded library whose deleted file still takes space. */
  public record Copy(long program, String path, long bytes) {}

  private static final class Tracked {
    final Copy copy;
    final WeakReference<?> loader;
    int checks;

    Tracked(Copy copy, WeakReference<?> loader) {
      this.copy = copy;
      this.loader = loader;
    }
  }

  private final Supplier<Optional<Set<String>>> mappedPaths;
  private final List<Tracked> tracked = new ArrayList<>();

  LibraryRemains(Supplier<Optional<Set<String>>> mappedPaths) {
    this.mappedPaths = mappedPaths;
  }

  synchronized void add(Copy copy, WeakReference<?> loader) {
    tracked.add(new Tracked(copy, loader));
  }

  /** Returns the copies that are still loaded. To be called about once a second. */
  public synchronized List<Copy> inspect() {
    List<Tracked> closed =
        tracked.stream()
            .filter(each -> each.loader.refersTo(null) && each.checks < MAX_CHECKS)
            .toList();
    Set<String> mapped = closed.isEmpty() ? Set.of() : mappedPaths.get().orElse(Set.of());
    for (Tracked each : closed) {
      each.checks++;
      if (!mapped.contains(each.copy.path())) {
        tracked.remove(each);
      }
    }
    return tracked.stream().map(each -> each.copy).toList();
  }
}
