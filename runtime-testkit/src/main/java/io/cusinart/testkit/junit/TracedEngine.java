package io.cusinart.testkit.junit;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.InputOutcome;
import io.cusinart.api.JobOptions;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.Shared;
import io.cusinart.api.SharedResult;
import io.cusinart.api.TaskHandle;
import io.cusinart.api.actors.ActorHandle;
import io.cusinart.api.actors.ActorOptions;
import io.cusinart.api.actors.NamedActor;
import io.cusinart.core.engine.NodeEngine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Flow;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An engine that adds to the trace every task that did not complete at its first attempt.
 * Thread-safe.
 *
 * @param engine runs the tasks
 * @param trace receives the events
 */
record TracedEngine(ExecutionEngine engine, ClusterTrace trace) implements ExecutionEngine {

  @Override
  public <I, O> TaskHandle<O> submit(
      DistributedComputation<I, O> computation, I input, Options options) {
    TaskHandle<O> handle = engine.submit(computation, input, options);
    var _ = handle.outcome().thenAccept(this::traceOutcome);
    return handle;
  }

  @Override
  public <I, O> Flow.Publisher<Outcome<O>> map(
      DistributedComputation<I, O> computation, Iterable<? extends I> inputs, Options options) {
    return map(computation, inputs, JobOptions.DEFAULT.withTasks(options));
  }

  @Override
  public <I, O> Flow.Publisher<Outcome<O>> map(
      DistributedComputation<I, O> computation, Iterable<? extends I> inputs, JobOptions options) {
    Flow.Publisher<Outcome<O>> outcomes = engine.map(computation, inputs, options);
    return subscriber -> outcomes.subscribe(new TracingSubscriber<O>(this, subscriber));
  }

  @Override
  public <I, O> List<O> mapAll(
      DistributedComputation<I, O> computation, Iterable<? extends I> inputs, Options options) {
    return mapAll(computation, inputs, JobOptions.DEFAULT.withTasks(options));
  }

  @Override
  public <I, O> List<O> mapAll(
      DistributedComputation<I, O> computation, Iterable<? extends I> inputs, JobOptions options) {
    return engine instanceof NodeEngine node
        ? node.current().mapAll(computation, inputs, options, this::traceOutcome)
        : engine.mapAll(computation, inputs, options);
  }

  @Override
  public <I, O> Stream<InputOutcome<I, O>> stream(
      DistributedComputation<I, O> computation, Iterable<? extends I> inputs, JobOptions options) {
    return engine.stream(computation, inputs, options).peek(each -> traceOutcome(each.outcome()));
  }

  @Override
  public <I, O> SharedResult<O> submitShared(
      DistributedComputation<I, O> computation, I input, Options options) {
    return traced(engine.submitShared(computation, input, options));
  }

  @Override
  public <I, O> List<SharedResult<O>> mapShared(
      DistributedComputation<I, O> computation, List<? extends I> inputs, JobOptions options) {
    return engine.<I, O>mapShared(computation, inputs, options).stream().map(this::traced).toList();
  }

  @Override
  public <T> Shared<T> share(T value) {
    return engine.share(value);
  }

  private record TracingSubscriber<O>(
      TracedEngine engine, Flow.Subscriber<? super Outcome<O>> target)
      implements Flow.Subscriber<Outcome<O>> {

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      target.onSubscribe(subscription);
    }

    @Override
    public void onNext(Outcome<O> outcome) {
      engine.traceOutcome(outcome);
      target.onNext(outcome);
    }

    @Override
    public void onError(Throwable failure) {
      target.onError(failure);
    }

    @Override
    public void onComplete() {
      target.onComplete();
    }
  }

  private <O> SharedResult<O> traced(SharedResult<O> result) {
    var _ = result.task().outcome().thenAccept(this::traceOutcome);
    return result;
  }

  private void traceOutcome(Outcome<?> outcome) {
    List<Receipt.Attempt> attempts = outcome.receipt().attempts();
    if (attempts.size() > 1 || !(outcome instanceof Outcome.Completed<?>)) {
      trace.event(
          "task %s: %s after [%s]"
              .formatted(
                  outcome.receipt().task(),
                  outcome.getClass().getSimpleName(),
                  attempts.stream()
                      .map(each -> "%s on %s".formatted(each.end(), each.node()))
                      .collect(Collectors.joining(", "))));
    }
  }

  @Override
  public <I, O> Map<NodeId, CompletionStage<O>> broadcast(
      DistributedComputation<I, O> computation, I input, Options options) {
    return engine.broadcast(computation, input, options);
  }

  @Override
  public ExecutorService asExecutorService(Options options) {
    return engine.asExecutorService(options);
  }

  @Override
  public <T> ActorHandle<T> spawn(ActorHandle.Factory<T> factory, ActorOptions options) {
    return engine.spawn(factory, options);
  }

  @Override
  public <T> NamedActor<T> named(
      String name,
      Class<? super T> type,
      ActorHandle.@Nullable Factory<T> factory,
      ActorOptions options) {
    return engine.named(name, type, factory, options);
  }

  @Override
  public List<NodeInfo> nodes() {
    return engine.nodes();
  }

  @Override
  public void close(Duration timeout) {
    engine.close(timeout);
  }
}
