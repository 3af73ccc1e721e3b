package io.cusinart.core.operator.history;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The attempts that a worker has run since an earlier page. Immutable. Times are relative to the
 * moment of the reply, so the clocks of the nodes need not agree.
 *
 * @param history identifies the history, which ends with the worker's process
 * @param last the number of the latest ended attempt; the next request passes it as {@code after}
 * @param completed the number of tasks that the worker's current incarnation has run
 * @param sampled whether the sampling has left out an attempt in the last few seconds
 * @param ended attempts in the order of their ends
 * @param running attempts that have started and not ended
 * @param inputs by {@link Span#key}, the input that runs now or has taken longest, for the attempts
 *     of batches and of jobs
 * @param completeMicros the time since an attempt was last left out
 */
public record TimelinePage(
    String history,
    long last,
    long completed,
    boolean sampled,
    List<Span> ended,
    List<Span> running,
    Map<String, InputTime> inputs,
    long completeMicros) {

  /** The state of an attempt on its worker. */
  public enum State {
    /** The computation has started and not returned. */
    RUNNING,
    /** The computation has returned a result for each input. */
    COMPLETED,
    /** At least one input has no result. */
    FAILED,
    /** The attempt was cancelled, for example because another one has completed. */
    CANCELLED
  }

  /**
   * One attempt of a task or of a batch.
   *
   * @param elements the number of inputs
   * @param ageMicros the time since the attempt started
   * @param ranMicros its duration so far
   * @param failure the first exception; null if there was none
   */
  public record Span(
      @JsonUnwrapped Identity identity,
      int elements,
      @JsonUnwrapped Code code,
      long ageMicros,
      long ranMicros,
      State state,
      @Nullable Failure failure) {

    /** Returns the id of the task, or the first id of the batch. */
    public String task() {
      return identity.task();
    }

    /** Returns the text that identifies this attempt in a page. */
    public String key() {
      return task() + "/" + identity.attempt();
    }
  }

  /**
   * The place of an attempt among those of its task.
   *
   * @param task the id of the task, or the first id of the batch
   * @param attempt the number of the attempt, from 1
   * @param moved whether there are earlier attempts, of which none has started
   */
  public record Identity(String task, int attempt, boolean moved) {

    /** Tests if an earlier attempt may have run. */
    public boolean mayRepeat() {
      return attempt > 1 && !moved;
    }
  }

  /**
   * The computation of an attempt.
   *
   * @param computation its name, which all lambdas of a class share
   * @param checksum that of the encoded computation with its captured values; 0 for a large one
   * @param ofActor whether the attempt creates or calls an actor
   */
  public record Code(String computation, long checksum, boolean ofActor) {}

  /**
   * An exception, without its message, which may contain users' data.
   *
   * @param task the id of the task that has thrown it
   * @param type its class name
   */
  public record Failure(String task, String type) {}

  /** Copies the collections. */
  public TimelinePage {
    ended = List.copyOf(ended);
    running = List.copyOf(running);
    inputs = Map.copyOf(inputs);
  }

  /** Creates a page without inputs, of a worker that has left out no attempt. */
  public TimelinePage(
      String history,
      long last,
      long completed,
      boolean sampled,
      List<Span> ended,
      List<Span> running) {
    this(history, last, completed, sampled, ended, running, Map.of(), Long.MAX_VALUE);
  }
}
