package io.cusinart.files.internal.s3;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.files.internal.directory.RefusedException;

/** A request that fails, with the status and the code of S3's error. */
final class S3Exception extends RuntimeException {

  private static final long serialVersionUID = 1L;

  final int status;
  final String code;

  S3Exception(int status, String code, String message) {
    super(message, null, false, false);
    this.status = status;
    this.code = code;
  }

  static S3Exception invalid(String message) {
    return new S3Exception(400, "InvalidArgument", message);
  }

  static S3Exception denied(String message) {
    return new S3Exception(403, "AccessDenied", message);
  }

  static S3Exception incomplete(String message) {
    return new S3Exception(400, "IncompleteBody", message + "; nothing was stored");
  }

  static S3Exception preconditionFailed() {
    return new S3Exception(412, "PreconditionFailed", "the object does not meet the condition");
  }

  static S3Exception notImplemented(String feature) {
    return new S3Exception(
        501,
        "NotImplemented",
        "this store does not support %s; nothing was changed".formatted(shown(feature)));
  }

  /** Shortens a client's text for a message. */
  static String shown(String text) {
    return HealthIssue.oneLine(text, 100);
  }

  static S3Exception of(RefusedException refused) {
    String text = refused.text();
    return switch (refused.reason()) {
      case INVALID -> invalid(text);
      case NO_SUCH_BUCKET -> new S3Exception(404, "NoSuchBucket", text);
      case NO_SUCH_KEY -> new S3Exception(404, "NoSuchKey", text);
      case NO_SUCH_UPLOAD -> new S3Exception(404, "NoSuchUpload", text);
      case BUCKET_NOT_EMPTY -> new S3Exception(409, "BucketNotEmpty", text);
      case CONDITION_FAILED -> new S3Exception(412, "PreconditionFailed", text);
      case INVALID_PART -> new S3Exception(400, "InvalidPart", text);
      case INVALID_PART_ORDER -> new S3Exception(400, "InvalidPartOrder", text);
      case PART_TOO_SMALL -> new S3Exception(400, "EntityTooSmall", text);
      case TOO_LARGE -> new S3Exception(400, "EntityTooLarge", text);
      case LEASE_EXPIRED -> new S3Exception(503, "ServiceUnavailable", text);
      case INVALID_BUCKET_NAME -> new S3Exception(400, "InvalidBucketName", text);
      case KEY_TOO_LONG -> new S3Exception(400, "KeyTooLongError", text);
      case FULL -> new S3Exception(507, "InsufficientStorage", text);
    };
  }

  static S3Exception of(RuntimeFailure failure) {
    String text = String.valueOf(failure.getMessage());
    return failure instanceof RuntimeFailure.Unavailable
            || failure instanceof RuntimeFailure.Indeterminate
        ? new S3Exception(503, "ServiceUnavailable", text)
        : new S3Exception(500, "InternalError", text);
  }
}
