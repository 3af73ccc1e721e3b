package io.cusinart.core.internal.blocks;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.internal.handles.ResultRef;
import io.cusinart.core.services.Registration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The inputs of the attempts that run on this node, in which decoded handles find their values.
 * Thread-safe.
 */
final class RunningInputs {

  /**
   * The pins of one input. Immutable.
   *
   * @param pins more than one only if attempts use the results of different runs, which are equal
   */
  private record Input(List<PinnedPart> pins, int attempts) {}

  private final Map<ResultRef, Input> inputs = new ConcurrentHashMap<>();

  /** Takes over the pins of an attempt, until the registration is closed. */
  synchronized Registration add(List<PinnedPart> pins) {
    var refs = new ArrayList<ResultRef>(pins.size());
    for (PinnedPart pin : pins) {
      ResultRef ref = pin.location().ref();
      Input known = inputs.getOrDefault(ref, new Input(List.of(), 0));
      List<PinnedPart> all = known.pins();
      if (!all.isEmpty() && all.getLast().valueId() == pin.valueId()) {
        pin.close();
      } else {
        all = Stream.concat(all.stream(), Stream.of(pin)).toList();
      }
      inputs.put(ref, new Input(all, known.attempts() + 1));
      refs.add(ref);
    }
    return () -> remove(refs).forEach(PinnedPart::close);
  }

  /** Returns the pins that no attempt needs any longer. */
  private synchronized List<PinnedPart> remove(List<ResultRef> refs) {
    var unused = new ArrayList<PinnedPart>();
    for (ResultRef ref : refs) {
      Input known = requireNonNull(inputs.get(ref));
      if (known.attempts() == 1) {
        inputs.remove(ref);
        unused.addAll(known.pins());
      } else {
        inputs.put(ref, new Input(known.pins(), known.attempts() - 1));
      }
    }
    refs.clear();
    return unused;
  }

  /**
   * Returns the pin of an input, which the caller must not close.
   *
   * @throws RuntimeFailure.Invalid if no running attempt depends on it
   */
  PinnedPart find(ResultRef ref) {
    Input input = inputs.get(ref);
    if (input != null) {
      return input.pins().getLast();
    }
    Input other =
        inputs.getOrDefault(
            new ResultRef(ref.result(), ResultRef.WHOLE),
            inputs.get(new ResultRef(ref.result(), 0)));
    throw other == null
        ? new RuntimeFailure.Invalid(
            "the shared result %s is available only while a task that holds its handle runs; do not keep the handle longer"
                .formatted(ref.result()))
        : ref.mismatch(other.pins().getLast().location().partCount());
  }

  /** Returns new pins for an input, or for all parts of it. */
  List<PinnedPart> borrow(ResultRef ref) {
    Input first = inputs.get(new ResultRef(ref.result(), 0));
    Stream<ResultRef> refs =
        ref.part() == ResultRef.WHOLE && first != null
            ? IntStream.range(0, first.pins().getLast().location().partCount())
                .mapToObj(part -> new ResultRef(ref.result(), part))
            : Stream.of(ref);
    return refs.map(this::find).toList().stream().map(PinnedPart::pinAgain).toList();
  }
}
