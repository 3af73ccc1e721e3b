package io.cusinart.core.execution.isolation;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskId;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The service of a worker that runs isolated tasks in other processes. Thread-safe. */
public interface ChildJvms {

  /** The shipped build of a task, with a test whether the worker has unloaded it. */
  record Build(ClassLoader loader, BooleanSupplier unloaded) {}

  /**
   * The child JVM that runs a task.
   *
   * @param frames asks it for the stack of the task; blocks briefly
   * @param locator sends it a {@link Request.Locate}, and takes whether the task has timed out
   */
  record Place(
      long pid, long heapBytes, Supplier<List<String>> frames, Consumer<Boolean> locator) {}

  /** The attempt that a task belongs to. Thread-safe. */
  interface Attempt {
    /** Returns null if the task uses the worker's own classes. */
    @Nullable Build build();

    /** Returns the receiver of printed lines, which gets true with those of standard error. */
    BiConsumer<Boolean, String> output();

    /** Releases the slot of the attempt for a wait, or takes it back. Called by its thread. */
    void setWaiting(boolean waiting);

    /**
     * Is called while the task waits for a child.
     *
     * @throws RuntimeFailure if the task must not wait any longer
     */
    default void checkWait() {}

    /** Records that a child has taken the task. */
    void onStarted(Place child);

    /** Records the class that declares the computation, which must not be initialized here. */
    void onDecoded(Class<?> type, String name);

    /** Records the text of an input whose task is about to end with an exception. */
    default void onInputFailed(TaskId task, String text) {}

    /** Handles the child's report of where the task is. */
    default void onLocated(Reply.Located place) {}
  }

  /**
   * Consecutive elements of a batch, which a child gets together. It reports its start and each
   * result with a {@code Partial}, and stops after a failure or when its time is over. Its last
   * reply is that of one element, or {@code Finished} if all that have run were reported.
   */
  interface Slice {
    /**
     * The time after which a child starts no further element. This long may a recall wait, and a
     * result behind a slow element. The worker needs no reply from a child that hangs to know which
     * elements will never start there.
     */
    Duration DURATION = Duration.ofMillis(10);

    /** Adds the following elements to the request of the first, which a child has just taken. */
    Request.RunTask extend(Request.RunTask first);

    /** Handles a {@code Partial} of the child, which may carry writes. Does not block. */
    void onResult(Reply reply);

    /** Returns the element that follows the last result. */
    TaskContext running();

    /**
     * Is called by the thread of the attempt when the child will start no element behind the
     * running one.
     */
    void onOverdue();
  }

  /** Tests if the worker has a user's plugin, whose objects and static fields a child lacks. */
  boolean hasUserPlugins();

  /**
   * Runs a task in a child JVM, and returns its last reply. Blocks until the task has ended or the
   * calling thread is interrupted.
   *
   * @param context receives the progress of the task
   * @param slice the elements that may follow the task; null if it runs alone
   * @throws RuntimeFailure if the task has not started, and cannot start on this worker
   */
  Reply run(Request.RunTask task, TaskContext context, Attempt attempt, @Nullable Slice slice);
}
