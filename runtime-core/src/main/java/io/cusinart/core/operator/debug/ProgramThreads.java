package io.cusinart.core.operator.debug;

import io.cusinart.core.serialization.exceptions.ProgramLines;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Selects from a thread dump the threads that run a program's code or hold a lock that one of them
 * waits for, and finds out who waits for whom. Pure, and not thread-safe.
 */
public final class ProgramThreads {

  private static final int MAX_GROUPS = 1_000;
  private static final int MAX_FRAMES = 200;

  /**
   * A thread, which stands for all threads of no task that have the same stack and wait for the
   * same lock. Immutable.
   *
   * @param name the task that the thread runs, or else a description of the thread
   * @param count the number of threads that it stands for
   * @param lock the lock that it waits for; empty if it does not, or if the owner is unknown
   * @param holder the name of the thread that holds that lock, or empty
   * @param frames empty for the thread of a task, which {@link StackCommands#LIST} describes
   */
  public record Shown(
      String name, int count, String state, String lock, String holder, List<String> frames) {}

  /**
   * The properties that alike threads share. {@code id} is 0 unless the thread must stand alone.
   */
  private record Key(long id, String lock, List<String> frames) {}

  private record Group(ThreadDump.Entry first, int count) {}

  private final Map<Long, String> tasks;
  private final Map<String, Long> lockOwners;
  private final Map<Key, Group> groups = new LinkedHashMap<>();
  private final Set<Long> ownersOfLocks;

  /**
   * Creates an empty selection.
   *
   * @param tasks the running tasks by the ids of their threads
   * @param lockOwners the owners of locks other than monitors
   */
  ProgramThreads(Map<Long, String> tasks, Map<String, Long> lockOwners) {
    this.tasks = tasks;
    this.lockOwners = new HashMap<>(lockOwners);
    this.ownersOfLocks = Set.copyOf(lockOwners.values());
  }

  /** Adds a thread, unless it cannot matter or there are too many. */
  void add(ThreadDump.Entry thread) {
    boolean holds = !thread.monitors().isEmpty() || ownersOfLocks.contains(thread.id());
    boolean task = tasks.containsKey(thread.id());
    thread.monitors().forEach(monitor -> lockOwners.put(monitor, thread.id()));
    if (task) {
      groups.put(new Key(thread.id(), "", List.of()), new Group(withFrames(thread, 0), 1));
    } else if (holds || runsProgram(thread)) {
      var key = new Key(holds ? thread.id() : 0, lockOf(thread), thread.frames());
      if (groups.size() < MAX_GROUPS + tasks.size() || groups.containsKey(key)) {
        groups.merge(
            key, new Group(thread, 1), (known, _) -> new Group(known.first(), known.count() + 1));
      }
    }
  }

  /** Other blockers, such as futures, differ for each thread and have no owner. */
  private String lockOf(ThreadDump.Entry thread) {
    boolean lock = thread.state().equals("BLOCKED") || lockOwners.containsKey(thread.awaited());
    return lock ? thread.awaited() : "";
  }

  private static boolean runsProgram(ThreadDump.Entry thread) {
    return ProgramLines.find(thread.frames()).isPresent();
  }

  private static ThreadDump.Entry withFrames(ThreadDump.Entry thread, int count) {
    return new ThreadDump.Entry(
        thread.id(),
        thread.name(),
        thread.virtual(),
        thread.state(),
        thread.awaited(),
        thread.monitors(),
        thread.frames().stream().filter(each -> !each.contains("$$Lambda")).limit(count).toList());
  }

  /** Returns the tasks that wait for a lock and the other threads, those with locks first. */
  List<Shown> toList() {
    var names = new HashMap<>(tasks);
    groups.values().forEach(group -> names.putIfAbsent(group.first().id(), nameOf(group.first())));
    Set<Long> awaited =
        groups.values().stream()
            .map(Group::first)
            .filter(each -> tasks.containsKey(each.id()) || runsProgram(each))
            .map(each -> lockOwners.getOrDefault(each.awaited(), 0L))
            .collect(Collectors.toSet());
    var shown = new ArrayList<Shown>();
    for (Group group : groups.values()) {
      ThreadDump.Entry thread = group.first();
      String holder = names.getOrDefault(lockOwners.getOrDefault(thread.awaited(), 0L), "");
      boolean holds = awaited.contains(thread.id());
      if (tasks.containsKey(thread.id()) ? !holder.isEmpty() : holds || runsProgram(thread)) {
        shown.add(
            holds ? 0 : shown.size(),
            new Shown(
                names.getOrDefault(thread.id(), ""),
                group.count(),
                thread.state().toLowerCase(Locale.ROOT),
                holder.isEmpty() ? "" : thread.awaited(),
                holder,
                withFrames(thread, MAX_FRAMES).frames()));
      }
    }
    return shown;
  }

  private static String nameOf(ThreadDump.Entry thread) {
    return "%sthread #%s%s"
        .formatted(
            thread.virtual() ? "virtual " : "",
            thread.id(),
            thread.name().isEmpty() ? "" : " \"" + thread.name() + "\"");
  }
}
