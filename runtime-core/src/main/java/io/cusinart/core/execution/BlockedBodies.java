package io.cusinart.core.execution;

import io.cusinart.core.protocol.AttemptKey;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds computations whose tasks fill the cpu pool while they sleep in a system call, such as a
 * read from a socket. The pool does not grow for them, because programs rely on its size to limit
 * their connections. Used only by the sweep.
 */
final class BlockedBodies {

  /** Number of sweeps with blocked bodies after which a computation is reported. */
  private static final int MIN_SCORE = 10;

  /** Number of such sweeps that one with computing bodies makes up for. */
  private static final int PENALTY = 4;

  private record Computation(long program, String name) {}

  private static final class Score {
    final Set<AttemptKey> first;
    int value;
    boolean reported;

    Score(List<RunningBody> bodies) {
      this.first =
          bodies.stream().map(each -> each.attempt().task().key()).collect(Collectors.toSet());
    }
  }

  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
  private final CpuSamples times = new CpuSamples();
  private final Map<Computation, Score> scores = new HashMap<>();

  /** Inspects the bodies of a full pool, and returns one of each newly found computation. */
  List<TaskAttempt> inspect(List<RunningBody> bodies, long nowNanos) {
    times.startRound(nowNanos);
    Map<Computation, List<RunningBody>> groups =
        bodies.stream()
            .collect(
                Collectors.groupingBy(each ->
                    new Computation(each.attempt().program(), each.attempt().computationName())));
    scores.keySet().retainAll(groups.keySet());
    var found = new ArrayList<TaskAttempt>();
    groups.forEach((computation, group) ->
        update(scores.computeIfAbsent(computation, _ -> new Score(group)), group)
            .ifPresent(found::add));
    return found;
  }

  private Optional<TaskAttempt> update(Score score, List<RunningBody> group) {
    if (score.reported) {
      return Optional.empty();
    }
    List<RunningBody> blocked = group.stream().filter(this::isBlocked).toList();
    int change = 2 * blocked.size() >= group.size() ? 1 : -PENALTY;
    score.value = Math.clamp(score.value + (long) change, 0, MIN_SCORE);
    // Only a later task shows that the first ones have neither hung nor been all there are.
    Optional<RunningBody> later =
        blocked.stream()
            .filter(each ->
                score.value == MIN_SCORE && !score.first.contains(each.attempt().task().key()))
            .findFirst();
    score.reported = later.isPresent();
    return later.filter(each -> !usesPipe(each.thread())).map(RunningBody::attempt);
  }

  private boolean isBlocked(RunningBody body) {
    long id = body.thread().threadId();
    boolean advanced = times.hasAdvanced(id, threads.getThreadCpuTime(id));
    ThreadInfo info = threads.getThreadInfo(id);
    return info != null
        && info.isInNative()
        && !body.kernelThread().map(KernelThreads::isAwake).orElse(advanced);
  }

  /** A file stream that sleeps is usually the pipe of a child process, which does the computing. */
  private static boolean usesPipe(Thread thread) {
    StackTraceElement[] stack = thread.getStackTrace();
    return stack.length == 0 || stack[0].getClassName().startsWith("java.io.File");
  }
}
