package io.cusinart.core.internal.results;

import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.internal.ControlCharacters;
import java.time.Duration;

/**
 * The reply of a {@link KeyedComputation} whose result store has failed. It is sent in place of the
 * result, because an exception would count as a failure of the user's code. Immutable.
 *
 * @param ran whether the user's computation has run in this attempt
 * @param permanent whether repeating the task cannot help
 */
public record StoreFailure(boolean ran, boolean permanent, String message) {

  private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

  static StoreFailure of(String key, boolean ran, RuntimeFailure cause) {
    return new StoreFailure(
        ran,
        cause instanceof RuntimeFailure.Invalid,
        (ran
                ? "the task with the key [%s] has run, but the result store has not confirmed its result: %s"
                : "the result store cannot look up the key [%s]: %s")
            .formatted(key, cause.getMessage()));
  }

  static StoreFailure ofOtherJob(String key, String owner, String job) {
    return new StoreFailure(
        false,
        true,
        ControlCharacters.toLine(
            "the job [%s] has found a result of the job [%s] under the key [%s]; give each job its own keys, or use the same name to resume a job"
                .formatted(job, owner, key)));
  }

  /** Returns the outcome of the task, which is a rejection only if no attempt can have run it. */
  public <O> Outcome<O> toOutcome(Receipt receipt) {
    if (permanent) {
      return new Outcome.Failed<>(new RuntimeFailure.Invalid(message), receipt);
    }
    long started =
        receipt.attempts().stream().filter(each -> each.end() != Receipt.End.REFUSED).count();
    return ran || started > 1
        ? new Outcome.Unknown<>(message, receipt)
        : new Outcome.Rejected<>(Outcome.Reason.NO_ELIGIBLE_NODE, message, RETRY_AFTER, receipt);
  }
}
