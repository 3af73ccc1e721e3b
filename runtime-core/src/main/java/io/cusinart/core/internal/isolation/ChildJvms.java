package io.cusinart.core.internal.isolation;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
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
  record Place(long pid, Supplier<List<String>> frames, Consumer<Boolean> locator) {}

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
     * @param changing whether one is about to become available or to free its memory
     * @throws RuntimeFailure if the task must not wait any longer
     */
    default void checkWait(boolean changing) {}

    /** Records that a child has taken the task. */
    void onStarted(Place child);

    /** Records the class that declares the computation, which must not be initialized here. */
    void onDecoded(Class<?> type, String name);

    /** Handles the child's report of where the task is. */
    default void onLocated(Reply.Located place) {}
  }

  /** Tests if the worker has a user's plugin, whose objects and static fields a child lacks. */
  boolean hasUserPlugins();

  /**
   * Runs a single task in a child JVM, and returns its last reply. Blocks until the task has ended
   * or the calling thread is interrupted.
   *
   * @param context receives the progress of the task
   * @throws RuntimeFailure if the task has not started, and cannot start on this worker
   */
  Reply run(Request.RunTask task, TaskContext context, Attempt attempt);
}
