package io.cusinart.api;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.internal.ControlCharacters;
import java.util.Optional;
import java.util.function.Function;

/**
 * The options of a job, which is one computation over many inputs. Immutable; every {@code with…}
 * method returns a modified copy.
 *
 * {@snippet id="JavadocExamplesTest-job" :
 * Options retried = Options.DEFAULT.withRetryOfFailures();
 * JobOptions job = JobOptions.named("squares").withProgressBar().withTasks(retried);
 * List<Integer> squares = engine.mapAll((n, task) -> n * n, List.of(1, 2, 3), job);
 * }
 */
public final class JobOptions {
  private static final int MAX_NAME_LENGTH = 100;

  /** No name, no progress bar, and {@link Options#DEFAULT} for each task. */
  public static final JobOptions DEFAULT =
      new JobOptions(Options.DEFAULT, "", false, Optional.empty());

  private final Options tasks;
  private final String name;
  private final boolean progressBar;
  private final Optional<Function<Object, String>> keys;

  private JobOptions(
      Options tasks, String name, boolean progressBar, Optional<Function<Object, String>> keys) {
    this.tasks = tasks;
    this.name = name;
    this.progressBar = progressBar;
    this.keys = keys;
  }

  /**
   * Returns the default options with the name under which {@code cusinart jobs} lists the job.
   *
   * @throws IllegalArgumentException unless the name is one line of 1 to 100 characters
   */
  public static JobOptions named(String name) {
    if (name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
      throw new IllegalArgumentException(
          "a job's name must have 1 to "
              + MAX_NAME_LENGTH
              + " characters but has "
              + name.length());
    }
    if (name.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException(
          "a job's name must not contain control characters but is ["
              + ControlCharacters.mask(name)
              + "]");
    }
    return new JobOptions(Options.DEFAULT, name, false, Optional.empty());
  }

  /** Returns a copy with these options for each task. */
  public JobOptions withTasks(Options options) {
    return new JobOptions(requireNonNull(options, "options"), name, progressBar, keys);
  }

  /**
   * Returns a copy that shows the job's progress on standard error: as a bar on a terminal,
   * otherwise as a line every ten seconds.
   */
  public JobOptions withProgressBar() {
    return new JobOptions(tasks, name, true, keys);
  }

  /**
   * Returns a copy with which each input is delivered {@linkplain Delivery.EffectivelyOnce
   * effectively once} under its own key. When the job is run again, inputs that have a stored
   * result are not computed again. If the delivery of the tasks is {@code effectivelyOnce(prefix)},
   * the key of an input is the prefix, a slash, and the result of the function.
   *
   * <p>A result is stored with the job's {@linkplain #named name}. An input whose key has the
   * result of a job with another name fails with {@link RuntimeFailure.Invalid}.
   *
   * <p>When a job that has reused results ends, a client says so on standard error, and a worker in
   * its log. Single tasks with keys are counted together when the program closes its node.
   *
   * @param keyOf returns the key of an input; called on the submitting node
   * @param <I> the type of the job's inputs
   */
  @SuppressWarnings("unchecked") // The engine reports an input of another type.
  public <I> JobOptions withKeys(Function<I, String> keyOf) {
    var ofAnyInput = (Function<Object, String>) requireNonNull(keyOf, "keyOf");
    return new JobOptions(tasks, name, progressBar, Optional.of(ofAnyInput));
  }

  /** Returns the function that was passed to {@link #withKeys}, if any. */
  public Optional<Function<Object, String>> keys() {
    return keys;
  }

  /** Returns the options of each task. */
  public Options tasks() {
    return tasks;
  }

  /** Returns the name. A job without one is listed under the class of its computation. */
  public Optional<String> name() {
    return name.isEmpty() ? Optional.empty() : Optional.of(name);
  }

  /** Returns whether the job shows its progress. */
  public boolean progressBar() {
    return progressBar;
  }
}
