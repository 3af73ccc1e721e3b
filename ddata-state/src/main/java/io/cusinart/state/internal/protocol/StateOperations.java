package io.cusinart.state.internal.protocol;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.records.plain.PlainMessage;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.Dot;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.crdt.internal.ElementTag;
import io.cusinart.state.internal.handles.ElementAlias;
import io.cusinart.state.internal.handles.ElementKey;
import io.cusinart.state.internal.handles.HandleContext;
import io.cusinart.state.internal.handles.StateKindCodes;
import io.cusinart.state.internal.protocol.StateClientProtocol.Descriptor;
import io.cusinart.state.internal.protocol.StateClientProtocol.Level;
import io.cusinart.state.replica.BucketWire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The protocol in which a client sends operations instead of deltas, and reads values in parts. It
 * adds to the {@link StateClientProtocol}.
 */
@SuppressWarnings("ArrayRecordComponent")
public // Messages are never compared.
final class StateOperations {

  /** Maximum number of calls that a client has open. */
  public static final int MAX_OPEN_CALLS = 10_000;

  public static final byte[] NO_BYTES = {};

  /** Maximum number of operations in a batch. */
  public static final int MAX_BATCH = 128;

  /** The size from which a message takes no further part, candidate or change. */
  public static final int PAGE_BYTES = 1 << 20;

  public static final PeerProtocol<Request, Reply> PROTOCOL =
      new PeerProtocol<>(
          "state-operations",
          RecordCodec.<Request>of(
                  Batch.class,
                  CatchUp.class,
                  ReadParts.class,
                  Count.class,
                  Apply.class,
                  Poll.class,
                  EndPoll.class)
              .withoutRoundTripCheck(),
          RecordCodec.of(Reply.class).withoutRoundTripCheck(),
          new PeerProtocol.Limits(
              StateClientProtocol.PROTOCOL.limits().timeout(),
              2 * MAX_OPEN_CALLS,
              32 << 20,
              64L << 20));

  private StateOperations() {}

  /** A {@link Descriptor} as plain values. The level is local if the timeout is 0. */
  public record PlainDescriptor(
      String name, int kind, boolean durable, long ttlMillis, long timeoutNanos, boolean all) {

    public static PlainDescriptor of(Descriptor handle) {
      return new PlainDescriptor(
          handle.name(),
          StateKindCodes.numberOf(handle.kind()),
          handle.options().durable(),
          handle.options().timeToLive().map(TimeUnit.MILLISECONDS::convert).orElse(0L),
          TimeUnit.NANOSECONDS.convert(handle.level().timeout()),
          handle.level().all());
    }

    public Descriptor toDescriptor() {
      return new Descriptor(
          name,
          StateKindCodes.of(kind).orElseThrow(() -> unknown("kind", kind)),
          new StateOptions(
              durable,
              ttlMillis == 0 ? Optional.empty() : Optional.of(Duration.ofMillis(ttlMillis))),
          new Level(all, Duration.ofNanos(timeoutNanos)));
    }
  }

  private static RuntimeFailure unknown(String what, int code) {
    return new RuntimeFailure.Invalid(
        "this worker does not know the %s %d; upgrade the workers".formatted(what, code));
  }

  public sealed interface Request extends PlainMessage {}

  /**
   * Runs operations in order, unless the reply has {@linkplain Reply#elements elements} that the
   * client must first compare with its own.
   *
   * @param after the last element that the client has compared
   * @param compared true if the client has compared all of them
   */
  public record Batch(
      PlainDescriptor key, byte[] token, List<Operation> ops, byte[] after, boolean compared)
      implements Request {}

  /** Waits until the worker has the writes of a token. */
  public record CatchUp(byte[] token) implements Request {}

  /** Asks for a page of the non-empty parts of a value, beginning at an index. */
  public record ReadParts(PlainDescriptor key, int from) implements Request {}

  /** Asks for the size of a set or map. */
  public record Count(PlainDescriptor key) implements Request {}

  /** Applies the changes of an update of a set or map. */
  public record Apply(PlainDescriptor key, List<Removal> removals, List<Put> puts)
      implements Request {}

  /** Changes the subscriptions of a stream, and waits for changes of their values. */
  public record Poll(long stream, boolean first, List<Subscription> added, List<Long> removed)
      implements Request {}

  /** Makes the current or next poll of a stream return at once. */
  public record EndPoll(long stream) implements Request {}

  public record Removal(int part, byte[] element, List<Dot> dots) {}

  public record Put(byte[] element, long tag, byte[] value) {}

  public record Subscription(long id, PlainDescriptor key) {}

  /**
   * One call of a handle.
   *
   * @param equal the other encodings of the element that the client has found
   * @param unreadable the reason why the client could not compare a stored element, or empty
   */
  public record Operation(
      int type,
      long by,
      byte[] element,
      long tag,
      byte[] value,
      List<byte[]> equal,
      String unreadable) {

    public static final int LOOKUP = 0;
    public static final int READ = 1;
    public static final int INCREMENT = 2;
    public static final int PUT = 3;
    public static final int REMOVE = 4;
    public static final int SET = 5;
    public static final int CLEAR = 6;

    public boolean writes() {
      return type != LOOKUP && type != READ;
    }

    /** Returns true if an equal element may be stored with other bytes. */
    public boolean needsComparison() {
      return element.length > 0 && !ElementTag.hasOneEncoding(tag);
    }

    public ElementKey elementKey() {
      return new ElementKey(
          new EncodedValue(element),
          tag,
          this::matches,
          Optional.empty(),
          ElementAlias.allIn(equal));
    }

    private boolean matches(EncodedValue other) {
      boolean found = equal.stream().anyMatch(each -> Arrays.equals(each, other.array()));
      if (!found && !unreadable.isEmpty()) {
        throw new RuntimeFailure.Invalid(unreadable);
      }
      return found;
    }

    /** Makes the call. {@code key} is ignored if the call has no element. */
    public CompletionStage<Outcome> applyTo(HandleContext context, ElementKey key) {
      return switch (type) {
        case LOOKUP ->
            context.lookup(
                key, found -> found.map(each -> Outcome.of(1, each.array())).orElse(Outcome.DONE));
        case READ ->
            context.read(bucket -> Outcome.of(0, BucketWire.write(bucket.extract(context.key()))));
        case INCREMENT -> context.increment(by).thenApply(count -> Outcome.of(count, NO_BYTES));
        case PUT -> context.put(key, new EncodedValue(value)).thenApply(_ -> Outcome.DONE);
        case REMOVE -> context.remove(key).thenApply(_ -> Outcome.DONE);
        case SET -> context.set(new EncodedValue(value)).thenApply(_ -> Outcome.DONE);
        case CLEAR -> context.clear().thenApply(_ -> Outcome.DONE);
        default -> CompletableFuture.failedStage(unknown("operation", type));
      };
    }
  }

  /** The result of an operation, or its failure with the code of a failed call between peers. */
  public record Outcome(long number, byte[] value, int failure, String reason) {

    public static final Outcome DONE = of(0, NO_BYTES);

    public static final int UNAVAILABLE = 1;
    static final int INDETERMINATE = 2;
    public static final int INVALID = 3;
    static final int CORRUPT = 4;

    public static Outcome of(long number, byte[] value) {
      return new Outcome(number, value, 0, "");
    }

    public static Outcome failed(Throwable thrown) {
      Throwable cause = PeerClient.causeOf(thrown);
      int code =
          switch (cause) {
            case RuntimeFailure.Unavailable _ -> UNAVAILABLE;
            case RuntimeFailure.Invalid _ -> INVALID;
            case RuntimeFailure.Corrupt _ -> CORRUPT;
            default -> INDETERMINATE;
          };
      return new Outcome(
          0,
          NO_BYTES,
          code,
          cause instanceof RuntimeFailure ? String.valueOf(cause.getMessage()) : cause.toString());
    }

    public void throwIfFailed() {
      switch (failure) {
        case 0 -> {}
        case UNAVAILABLE -> throw StateClientProtocol.unavailable(reason);
        case INVALID -> throw new RuntimeFailure.Invalid(reason);
        case CORRUPT -> throw new RuntimeFailure.Corrupt(reason);
        default -> throw new RuntimeFailure.Indeterminate(reason);
      }
    }
  }

  /** The entries of a value in one bucket, which are empty if it has none. */
  public record Part(int index, byte[] bucket) {

    public static Part of(int index, Bucket bucket, EntryKey key) {
      return new Part(
          index, bucket.containsName(key) ? BucketWire.write(bucket.extract(key)) : NO_BYTES);
    }
  }

  /**
   * The changed parts of the value of a subscription.
   *
   * @param more true if further parts must arrive before the value is published
   * @param refusal the reason why the value cannot be read, or empty
   */
  public record Change(long id, List<Part> parts, boolean more, String refusal) {

    public static Change refused(long id, RuntimeFailure.Invalid why) {
      return new Change(id, List.of(), false, String.valueOf(why.getMessage()));
    }
  }

  /**
   * The reply to any request.
   *
   * @param token the writes of the worker, after a request that may have written
   * @param elements encoded elements that only the client can compare
   * @param more true if there is a further page of elements or parts
   */
  public record Reply(
      byte[] token,
      List<Outcome> outcomes,
      List<byte[]> elements,
      List<Part> parts,
      List<Change> changes,
      boolean more)
      implements PlainMessage {

    public static final Reply EMPTY = ofOutcomes(NO_BYTES, List.of());

    public static Reply ofOutcomes(byte[] token, List<Outcome> outcomes) {
      return new Reply(token, outcomes, List.of(), List.of(), List.of(), false);
    }

    /** Creates a reply with the first page of these elements. */
    public static Reply ofElements(List<Outcome> outcomes, Iterable<EncodedValue> elements) {
      var page = new ArrayList<byte[]>();
      Iterator<EncodedValue> rest = elements.iterator();
      for (int bytes = 0; bytes < PAGE_BYTES && rest.hasNext(); bytes += page.getLast().length) {
        page.add(rest.next().array());
      }
      return new Reply(NO_BYTES, outcomes, page, List.of(), List.of(), rest.hasNext());
    }

    public static Reply ofParts(List<Part> parts, boolean more) {
      return new Reply(NO_BYTES, List.of(), List.of(), parts, List.of(), more);
    }

    public static Reply ofChanges(List<Change> changes) {
      return new Reply(NO_BYTES, List.of(), List.of(), List.of(), changes, false);
    }
  }
}
