package io.cusinart.api;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The stream of a job for engines that implement only {@code submit}. Stateless. */
final class SubmittedInputs {
  private static final int WINDOW = 256;

  private record Submitted<I, O>(long index, I input, TaskHandle<O> task) {}

  private SubmittedInputs() {}

  /** Submits one window of inputs at a time, and returns their outcomes in order. */
  static <I, O> Stream<InputOutcome<I, O>> stream(
      Iterable<? extends I> inputs, Function<I, TaskHandle<O>> submit) {
    var indexes = new AtomicLong();
    Set<TaskHandle<O>> open = ConcurrentHashMap.newKeySet();
    return StreamSupport.stream(inputs.spliterator(), false)
        .map(input -> {
          TaskHandle<O> task = submit.apply(input);
          open.add(task);
          return new Submitted<I, O>(indexes.getAndIncrement(), input, task);
        })
        .gather(Gatherers.windowFixed(WINDOW))
        .flatMap(List::stream)
        .map(each -> {
          Outcome<O> outcome = Stages.join(each.task().outcome());
          open.remove(each.task());
          return new InputOutcome<>(each.index(), each.input(), outcome);
        })
        .onClose(() -> open.forEach(TaskHandle::cancel));
  }
}
