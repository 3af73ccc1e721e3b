package io.cusinart.files.internal.directory;

import io.cusinart.api.RuntimeFailure;
import java.time.Duration;

/** An operation that the store has refused, without any change. */
public final class RefusedException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** The cause of a refusal. Replies name it by its position. */
  public enum Reason {
    INVALID,
    NO_SUCH_BUCKET,
    NO_SUCH_KEY,
    NO_SUCH_UPLOAD,
    BUCKET_NOT_EMPTY,
    CONDITION_FAILED,
    INVALID_PART,
    INVALID_PART_ORDER,
    PART_TOO_SMALL,
    TOO_LARGE,
    LEASE_EXPIRED,
    INVALID_BUCKET_NAME,
    KEY_TOO_LONG,
    FULL
  }

  private final Reason reason;

  /** Creates a refusal with a message of one line. */
  public RefusedException(Reason reason, String message) {
    super(message, null, false, false);
    this.reason = reason;
  }

  /** Returns the refusal for an object that does not exist. */
  public static RefusedException noSuchKey(String key) {
    return new RefusedException(
        Reason.NO_SUCH_KEY, "the object [%s] does not exist".formatted(key));
  }

  /** Returns the cause. */
  public Reason reason() {
    return reason;
  }

  /** Returns the message. */
  public String text() {
    return String.valueOf(getMessage());
  }

  /** Returns the failure that Java programs get. */
  public RuntimeFailure toFailure() {
    return reason == Reason.FULL || reason == Reason.LEASE_EXPIRED
        ? new RuntimeFailure.Unavailable(text(), Duration.ofSeconds(5))
        : new RuntimeFailure.Invalid(text());
  }

  /** Returns the refusal of a part that an upload does not have in the named version. */
  public static RefusedException invalidPart(int number) {
    return new RefusedException(
        Reason.INVALID_PART,
        "part %s is missing or has another ETag; upload it again".formatted(number));
  }
}
