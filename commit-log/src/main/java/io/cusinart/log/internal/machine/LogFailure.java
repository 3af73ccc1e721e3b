package io.cusinart.log.internal.machine;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.PeerClient;
import io.cusinart.log.internal.proto.StateProto.Append;
import io.cusinart.log.internal.proto.StateProto.LogStatus;
import io.cusinart.log.internal.proto.StateProto.Result;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The failure of a request, with its status in gRPC and in HTTP. */
public final class LogFailure extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** The kinds of failures, named as in gRPC. */
  public enum Code {
    /** The request may or may not have been carried out. */
    UNKNOWN(2, 504),
    INVALID_ARGUMENT(3, 400),
    NOT_FOUND(5, 404),
    PERMISSION_DENIED(7, 403),
    RESOURCE_EXHAUSTED(8, 413),
    FAILED_PRECONDITION(9, 409),
    OUT_OF_RANGE(11, 404),
    UNIMPLEMENTED(12, 405),
    /** The request was not carried out, and may succeed later. */
    UNAVAILABLE(14, 503),
    DATA_LOSS(15, 500);

    public final int grpc;
    public final int http;

    Code(int grpc, int http) {
      this.grpc = grpc;
      this.http = http;
    }

    /** Creates a failure of this kind, whose message is formatted without the locale. */
    @SuppressWarnings("AnnotateFormatMethod") // The annotation is not among the dependencies.
    public LogFailure failure(String format, @Nullable Object... arguments) {
      return new LogFailure(this, String.format(Locale.ROOT, format, arguments), 0);
    }
  }

  private final Code code;
  private final long offset;
  private final transient @Nullable LogStatus log;

  private LogFailure(Code code, String message, long offset) {
    this(code, message, offset, null);
  }

  private LogFailure(Code code, String message, long offset, @Nullable LogStatus log) {
    super(message, null, false, false);
    this.code = code;
    this.offset = offset;
    this.log = log;
  }

  /** Creates the failure of a read outside a log. */
  public static LogFailure outOfRange(long offset, LogStatus log) {
    String range =
        log.getFirst() == log.getNext()
            ? "is empty, and its next offset is " + log.getNext()
            : "has offsets " + log.getFirst() + " to " + (log.getNext() - 1);
    return new LogFailure(
        Code.OUT_OF_RANGE,
        "offset not found: %s is out of range; [%s] %s"
            .formatted(Long.toUnsignedString(offset), log.getName(), range),
        offset,
        log);
  }

  /** Creates the failure of a request whose sequence belongs to the records at this offset. */
  public static LogFailure reusedSequence(Append append, long offset) {
    return Code.FAILED_PRECONDITION.failure(
        "producer [%s] has already used sequence %d for other records, at offset %d; use a new producer name after each start, or continue with its next sequence",
        HealthIssue.oneLine(append.getProducer(), 128), append.getSequence(), offset);
  }

  /** Creates the failure of a request for a log whose name now stands for another one. */
  public static LogFailure createdAgain(String log) {
    return Code.NOT_FOUND.failure(
        "the log [%s] was deleted and created again; read the new one from its beginning", log);
  }

  /** Returns the failure that a stage of the shards or of the log has ended with. */
  public static LogFailure of(Throwable thrown) {
    Throwable cause = PeerClient.causeOf(thrown);
    Code code =
        switch (cause) {
          case RuntimeFailure.Unavailable _ -> Code.UNAVAILABLE;
          case RuntimeFailure.Invalid _ -> Code.FAILED_PRECONDITION;
          case RuntimeFailure.Corrupt _ -> Code.DATA_LOSS;
          default -> Code.UNKNOWN;
        };
    return cause instanceof LogFailure known
        ? known
        : new LogFailure(
            code,
            cause instanceof RuntimeFailure explained ? explained.getMessage() : cause.toString(),
            0);
  }

  /** Returns a result, or throws its failure. */
  public static Result check(Result result) {
    if (result.getCode() == 0) {
      return result;
    }
    Code code =
        Stream.of(Code.values())
            .filter(each -> each.grpc == result.getCode())
            .findFirst()
            .orElse(Code.UNKNOWN);
    throw new LogFailure(code, result.getMessage(), 0);
  }

  public Result toResult() {
    return Result.newBuilder().setCode(code.grpc).setMessage(getMessage()).build();
  }

  /** Returns the failure that the Java API reports. */
  public RuntimeFailure toRuntimeFailure() {
    return switch (code) {
      case UNKNOWN -> new RuntimeFailure.Indeterminate(getMessage());
      case UNAVAILABLE -> new RuntimeFailure.Unavailable(getMessage(), Duration.ofSeconds(1));
      case DATA_LOSS -> new RuntimeFailure.Corrupt(getMessage());
      default -> new RuntimeFailure.Invalid(getMessage());
    };
  }

  public Code code() {
    return code;
  }

  /** Returns true if the same request may succeed later. */
  public boolean isTransient() {
    return code == Code.UNAVAILABLE || code == Code.UNKNOWN;
  }

  /** Returns the offset that was out of range. */
  public long offset() {
    return offset;
  }

  /** Returns the log whose range does not include the {@link #offset}. */
  public Optional<LogStatus> log() {
    return Optional.ofNullable(log);
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
