package io.cusinart.core.serialization.exceptions;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.RuntimeFailure.ComputationFailed;
import io.cusinart.core.records.RecordFormat;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.transport.security.RateLimitedLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Encodes and decodes the exceptions of listed classes in a chain of causes. Thread-safe.
 *
 * <p>Only their classes, messages and fields are encoded. Stack traces, suppressed exceptions and
 * all other causes are taken from the text that a failure always has. That text also replaces each
 * exception that cannot be encoded or decoded, so no method throws. Both directions run the code of
 * the application.
 *
 * @param values the codec for the fields
 * @param listed the submitter's {@code cusinart.serialization.exceptions}
 */
public record ExceptionCodec(UserObjectCodec values, List<String> listed) {

  /** Leaves room for the text in a message to an actor. */
  private static final int MAX_BYTES = 64 * 1_024;

  private static final int MAX_CAUSES = 20;
  private static final RateLimitedLog LOG =
      new RateLimitedLog(LoggerFactory.getLogger(ExceptionCodec.class));

  /**
   * An exception of a listed class.
   *
   * @param depth its position in the chain; 0 for the exception that was thrown
   * @param state its fingerprint, message and fields, as an encoded value
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record ListedCause(int depth, String type, byte[] state) {}

  /** The encoded message. */
  record ListedCauses(List<ListedCause> causes) {}

  /** Holds the encoded exceptions of a failure until a thread that may run user code reads it. */
  private static final class UndecodedException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Payload encoded;

    UndecodedException(Payload encoded) {
      super(null, null, false, false);
      this.encoded = encoded;
    }
  }

  /** Returns the listed exceptions in a chain of causes; null if there are none. */
  public @Nullable Payload encode(Throwable thrown) {
    try {
      List<ListedCause> causes = listed.isEmpty() ? List.of() : encodeCauses(thrown);
      return causes.isEmpty()
          ? null
          : new Payload(format().encode(new ListedCauses(causes)).bytes());
    } catch (OutOfMemoryError _) { // the task may have filled the heap, and still needs its reply
      return null;
    }
  }

  private List<ListedCause> encodeCauses(Throwable thrown) {
    var causes = new ArrayList<ListedCause>();
    int room = Math.min(MAX_BYTES, values.settings().maxBytes());
    List<Throwable> chain = chainOf(thrown);
    for (int depth = 0; depth < chain.size(); depth++) {
      String type = chain.get(depth).getClass().getName();
      try {
        if (UserObjectCodec.isListed(listed, type)) {
          byte[] state = requireFits(values.encodeException(chain.get(depth)), room);
          causes.add(new ListedCause(depth, type, state));
          room -= state.length;
        }
      } catch (RuntimeException | Error failed) { // also from the application's accessors
        warn("sent", type, failed);
      }
    }
    return causes;
  }

  private static byte[] requireFits(byte[] state, int room) {
    if (state.length > room) {
      throw new RuntimeFailure.Invalid(
          String.format(
              Locale.ROOT,
              "its message and fields are %d bytes encoded, over the limit of %d; make large fields transient",
              state.length,
              room));
    }
    return state;
  }

  private static RecordFormat<ListedCauses> format() {
    return new RecordFormat<>(ListedCauses.class);
  }

  /** Returns an exception and its causes, up to a cycle. */
  public static List<Throwable> chainOf(@Nullable Throwable first) {
    var chain = new ArrayList<Throwable>();
    Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    try {
      Throwable each = first;
      while (each != null && chain.size() < MAX_CAUSES && seen.add(each)) {
        chain.add(each);
        each = each.getCause();
      }
    } catch (RuntimeException | Error _) {
      // The chain ends at an exception of the application whose getCause throws.
    }
    return chain;
  }

  /**
   * Returns the failure that a worker has reported, without running code of the application. It
   * must pass {@link #decode} before a caller gets it.
   */
  public static ComputationFailed undecoded(
      NodeId node, String type, String message, String stack, @Nullable Payload encoded) {
    var failure = new ComputationFailed(node, type, message, stack);
    if (encoded != null) {
      failure.addSuppressed(new UndecodedException(encoded));
    }
    return failure;
  }

  /** Returns a failure with the listed exceptions among its causes. */
  public RuntimeFailure decode(RuntimeFailure failure) {
    if (!(failure instanceof ComputationFailed failed
        && failed.getSuppressed().length == 1
        && failed.getSuppressed()[0] instanceof UndecodedException undecoded)) {
      return failure;
    }
    try {
      return failed.withCause(causeOf(failed, listedIn(undecoded.encoded)));
    } catch (RuntimeException malformed) { // from the reader of records, or a missing component
      warn("read", failed.remoteType(), malformed);
      return failed.withCause(failed.getCause());
    }
  }

  private Map<Integer, ListedCause> listedIn(Payload encoded) {
    var byDepth = new HashMap<Integer, ListedCause>();
    for (ListedCause each : format().decode(encoded.bytes()).causes()) {
      if (UserObjectCodec.isListed(listed, each.type())) {
        byDepth.put(each.depth(), each);
      }
    }
    return byDepth;
  }

  /** Builds the chain from its end. The text may be cut off before the last listed exception. */
  private @Nullable Throwable causeOf(ComputationFailed failed, Map<Integer, ListedCause> causes) {
    List<Throwable> texts = chainOf(failed.getCause());
    boolean nested = failed.remoteType().equals(ComputationFailed.class.getName());
    Throwable cause = null;
    boolean replaced = false;
    for (int depth = MAX_CAUSES - 1; depth >= 0; depth--) {
      Throwable text = depth < texts.size() ? texts.get(depth) : null;
      ListedCause encoded = causes.get(depth);
      Throwable decoded = encoded == null ? null : decode(encoded, cause, text);
      if (decoded != null && nested && depth == 1) {
        // The failure of a nested task reads as if the outer task had thrown its exception.
        return decoded;
      }
      if (decoded != null) {
        cause = decoded;
        replaced = true;
      } else if (text != null) {
        cause = replaced ? withTraceOf(text, new TextException(text.toString(), cause)) : text;
      }
    }
    return cause;
  }

  private @Nullable Throwable decode(
      ListedCause encoded, @Nullable Throwable cause, @Nullable Throwable text) {
    try {
      Throwable decoded =
          withTraceOf(text, values.decodeException(encoded.type(), encoded.state(), cause));
      // An exception whose methods fail, for example without a transient field, could not be
      // logged.
      var _ = decoded.toString();
      var _ = decoded.getCause();
      return decoded;
    } catch (RuntimeException | Error failed) { // also from the application's methods
      warn("read", encoded.type(), failed);
      return null;
    }
  }

  private static Throwable withTraceOf(@Nullable Throwable text, Throwable target) {
    target.setStackTrace(text == null ? new StackTraceElement[0] : text.getStackTrace());
    if (text != null) {
      Arrays.stream(text.getSuppressed()).forEach(target::addSuppressed);
    }
    return target;
  }

  private static void warn(String action, String type, Throwable failed) {
    LOG.add(
        "An exception of class [%s] cannot be %s as an object, and arrives as text: [%s]"
            .formatted(
                type,
                action,
                failed instanceof RuntimeFailure ? failed.getMessage() : failed.getClass()));
  }
}
