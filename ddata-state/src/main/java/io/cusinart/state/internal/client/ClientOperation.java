package io.cusinart.state.internal.client;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.StateKind;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.internal.ElementTag;
import io.cusinart.state.internal.ReplyFuture;
import io.cusinart.state.internal.handles.AliasIndex;
import io.cusinart.state.internal.handles.ElementKey;
import io.cusinart.state.internal.protocol.StateClientProtocol.Descriptor;
import io.cusinart.state.internal.protocol.StateClientProtocol.Level;
import io.cusinart.state.internal.protocol.StateOperations;
import io.cusinart.state.internal.protocol.StateOperations.Operation;
import io.cusinart.state.internal.protocol.StateOperations.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An operation that waits for its outcome, with the calls that it stands for. There are several if
 * increments were added up. Used by one thread at a time.
 */
final class ClientOperation implements ClientCalls.Pending {

  /** The element of an operation that has none. */
  static final ElementKey NO_ELEMENT =
      new ElementKey(EncodedValue.EMPTY, ElementTag.NONE, _ -> false);

  private static final long MAX_SUM = 1L << 48;

  private final Descriptor handle;
  private final int type;
  private final ElementKey element;
  private final EncodedValue value;
  private final List<ReplyFuture<?>> futures = new ArrayList<>(1);
  private final List<byte[]> equal = new ArrayList<>(0);
  private String unreadable = "";
  private long sum;
  private @Nullable Outcome outcome;

  /** Creates an operation of one of the types of {@link Operation}. */
  ClientOperation(Descriptor handle, int type, ElementKey element, EncodedValue value) {
    this.handle = handle;
    this.type = type;
    this.element = element;
    this.value = value;
  }

  Descriptor handle() {
    return handle;
  }

  ElementKey element() {
    return element;
  }

  List<ReplyFuture<?>> futures() {
    return futures;
  }

  boolean writes() {
    return toMessage().writes();
  }

  /** Adds a call whose result is a function of the outcome. */
  <R extends @Nullable Object> CompletionStage<R> addCall(Function<Outcome, R> result) {
    ReplyFuture<R> future =
        new ReplyFuture<R>() {
          @Override
          protected R outcome() {
            return result.apply(success());
          }
        };
    futures.add(future);
    return future;
  }

  /** Adds an increment, whose result excludes the later ones of this operation. */
  CompletionStage<Long> addIncrement(long by) {
    sum += by;
    long sumSoFar = sum;
    ReplyFuture<Long> future =
        new ReplyFuture<Long>() {
          @Override
          protected Long outcome() {
            return success().number() - (sum - sumSoFar);
          }
        };
    futures.add(future);
    return future;
  }

  private Outcome success() {
    Outcome known = Objects.requireNonNull(outcome);
    known.throwIfFailed();
    return known;
  }

  /** Returns false for amounts that may be refused too, which must not fail other increments. */
  boolean acceptsIncrement(Descriptor other, long by) {
    return type == Operation.INCREMENT && handle.equals(other) && isModest(by) && isModest(sum);
  }

  private boolean isModest(long amount) {
    return amount >= (handle.kind() == StateKind.G_COUNTER ? 0 : -MAX_SUM) && amount <= MAX_SUM;
  }

  /** Returns true if the worker can run this operation after those of a non-empty batch. */
  boolean canFollow(List<ClientOperation> batch) {
    ClientOperation first = batch.getFirst();
    return batch.size() < StateOperations.MAX_BATCH
        && handle.equals(first.handle)
        // Above local, a read ends after a fetch, and would see the writes that follow it.
        && (handle.level().equals(Level.LOCAL) || writes() == first.writes())
        && (!needsComparison() || batch.stream().noneMatch(this::mayHaveEqualElement));
  }

  private boolean needsComparison() {
    return toMessage().needsComparison();
  }

  private boolean mayHaveEqualElement(ClientOperation other) {
    return other.type == Operation.PUT
        && ElementTag.mayBeEqual(element.tag(), other.element.tag())
        && !element.encoded().equals(other.element.encoded());
  }

  /** Remembers the aliases of an element that has an origin. May block. */
  void findAliasesIn(AliasIndex index) {
    index.resolve(element).aliases().forEach(each -> equal.add(each.toBytes()));
  }

  /** Remembers the stored elements that equal the one of this operation. May block. */
  void compareWith(List<EncodedValue> candidates) {
    if (!needsComparison()) {
      return;
    }
    for (EncodedValue each : candidates) {
      try {
        if (element.matches(each)) {
          equal.add(each.array());
        }
      } catch (RuntimeFailure failure) {
        unreadable = String.valueOf(failure.getMessage());
      }
    }
  }

  Operation toMessage() {
    return new Operation(
        type, sum, element.encoded().array(), element.tag(), value.array(), equal, unreadable);
  }

  boolean hasFailed() {
    return outcome == null || outcome.failure() != 0;
  }

  void end(Outcome result) {
    outcome = result;
  }
}
