package io.cusinart.core.engine;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.internal.Recomputable;
import io.cusinart.core.internal.handles.CapturedState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Warns of computations with {@link CapturedState} or {@link ScratchObjects}. A job that is
 * repeated gets no further warning. Thread-safe.
 */
final class CopyWarnings {

  /** Limits the warnings for one class of computation, such as the stages of all datasets. */
  private static final int MAX_PLACES = 32;

  private record Place(String holder, String type) {}

  /** The places at which the computations of one class have captured state. */
  private static final class Places {
    private final Map<Place, Integer> lastIdentities = new HashMap<>();
    private final Set<Place> reported = new HashSet<>();
    private final AtomicBoolean reportedScratch = new AtomicBoolean();

    synchronized boolean claimWarning(CapturedState state, boolean job) {
      var place = new Place(state.holder(), state.type());
      if (lastIdentities.size() >= MAX_PLACES) {
        return false;
      }
      Integer last = lastIdentities.put(place, state.identity());
      return (job || (last != null && last == state.identity())) && reported.add(place);
    }
  }

  private final Consumer<String> warnings;

  /** Attached to the classes, so that each build on a worker is warned, and can be unloaded. */
  private final ClassValue<Places> places =
      new ClassValue<>() {
        @Override
        protected Places computeValue(Class<?> type) {
          return new Places();
        }
      };

  CopyWarnings(Consumer<String> warnings) {
    this.warnings = warnings;
  }

  /**
   * Warns of a computation, if that is due.
   *
   * @param job false for a single task, which may well have a generator of its own, and so causes a
   *     warning only if the previous one has captured the same object
   */
  void check(Class<?> body, String name, List<CapturedState> captured, boolean job) {
    Places known = places.get(body);
    List<CapturedState> due =
        captured.stream().filter(each -> known.claimWarning(each, job)).toList();
    if (!due.isEmpty()) {
      warnings.accept(
          "[%s] captures %s, but tasks work on copies, so %s"
              .formatted(
                  name,
                  due.stream().map(each -> "a " + each.type()).collect(Collectors.joining(" and ")),
                  due.stream()
                      .map(each -> each.kind().advice())
                      .collect(Collectors.joining("; also, "))));
    }
  }

  /** Warns of a scratch object in a computation of which a worker has one instance for a job. */
  void checkShared(DistributedComputation<?, ?> computation) {
    Object body = TaskEncoder.bodyOf(computation);
    AtomicBoolean reported = places.get(body.getClass()).reportedScratch;
    // The stage of a dataset copies itself for each partition.
    if (reported.get() || body.getClass().isAnnotationPresent(Recomputable.class)) {
      return;
    }
    Optional<String> scratch = ScratchObjects.findIn(body);
    if (scratch.isPresent() && reported.compareAndSet(false, true)) {
      warnings.accept(
          "[%s] captures %s, which the job's inputs share on several threads at once; if the task writes to it, create it inside the task"
              .formatted(TaskEncoder.displayNameOf(computation), scratch.get()));
    }
  }
}
