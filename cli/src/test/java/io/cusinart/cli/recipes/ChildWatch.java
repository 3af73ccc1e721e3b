package io.cusinart.cli.recipes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cusinart.childjvms.isolation.ChildMain;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Collects the child JVMs of a cluster's workers from the process table. Thread-safe. */
final class ChildWatch implements AutoCloseable {

  /** Much shorter than the start of a child. */
  private static final long PERIOD_MILLIS = 100;

  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final Set<Long> children = ConcurrentHashMap.newKeySet();
  private final RecipeCluster cluster;

  ChildWatch(RecipeCluster cluster) {
    this.cluster = cluster;
    var _ = timer.scheduleWithFixedDelay(this::scan, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Returns the process ids of the children that this watch has seen. */
  Set<Long> startedChildren() {
    scan();
    return Set.copyOf(children);
  }

  private void scan() {
    cluster.processes().map(ProcessHandle::pid).filter(ChildWatch::isChild).forEach(children::add);
  }

  /** Reads the file itself, because {@link ProcessHandle#info} truncates a long command line. */
  private static boolean isChild(long pid) {
    try {
      return Files.readString(Path.of("/proc/" + pid + "/cmdline"), ISO_8859_1)
          .contains(ChildMain.class.getName());
    } catch (IOException _) {
      return false; // The process has ended.
    }
  }

  @Override
  public void close() {
    timer.close();
  }
}
