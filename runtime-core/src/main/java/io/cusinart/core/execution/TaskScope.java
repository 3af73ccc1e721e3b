package io.cusinart.core.execution;

import io.cusinart.core.program.PerWorker;
import io.cusinart.core.protocol.context.Propagators;
import io.cusinart.core.serialization.TaskCodecs;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The classes with which the tasks of one program run on a worker, and the receiver of their
 * output. Immutable.
 *
 * @param build the shipped build; null if the tasks use the worker's own classes
 * @param missingClassAdvice the explanation for a missing class; empty if no code can be shipped to
 *     this worker, so that submitters may remember that it lacks the class
 * @param output null if the program does not want the output
 */
public record TaskScope(@Nullable Build build, String missingClassAdvice, @Nullable Output output) {
  /** The scope of tasks that use the worker's own classes and send no output. */
  public static final TaskScope OWN = new TaskScope(null, "", null);

  /** A build that was shipped to this worker. Thread-safe. */
  public interface Build {
    /** Returns the class loader of the build. */
    ClassLoader loader();

    /** Throws {@code RuntimeFailure.Invalid} if this JVM would ignore a property of the program. */
    void checkProperties();

    /** Returns the codecs for the classes of the build. */
    TaskCodecs codecs();

    /** Returns the propagators of the node, followed by those that the build declares. */
    Propagators propagators(Propagators ofNode);

    /** Returns a test whether the build was unloaded, which does not keep it in memory. */
    BooleanSupplier unloaded();

    /** Adds a listener for the unloading. It must not block, and is kept once for each instance. */
    void onUnload(Runnable listener);

    /** Returns the values that the program's tasks have created on this worker. */
    PerWorker.Store perWorkerValues();

    /** Records that the runtime interrupts a task, which can make a static initializer fail. */
    void onInterrupt();

    /**
     * Has the build loaded again for further tasks if an exception may be the consequence of such
     * an interrupt. Returns true in that case.
     */
    boolean retireIfBrokenBy(Throwable thrown);

    /** Begins another use of the build, which an attempt must be using. */
    default void retain() {}

    /** Ends the use of the build by one attempt, or one that {@link #retain} has begun. */
    void release();
  }

  /** The receiver of the lines that tasks print. Thread-safe. */
  public interface Output {
    /** Sends a line, or counts it as dropped. Does not block. */
    void print(boolean error, String line);

    /**
     * Sends all earlier lines. The result completes when the program has printed them, or after a
     * moment. Blocks until then only if much text is waiting.
     */
    CompletableFuture<Void> flush();
  }
}
