package io.cusinart.testkit.computation;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.code.CodeSettings;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.core.settings.SerializationSettings;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Runs a computation on the calling thread as a node would run it, without a cluster. The
 * computation, its input and its result are serialized by the rules of the runtime, so the body
 * works on copies, and types that may not be serialized are rejected. There are no worker pools,
 * time limits, retries or other nodes. Immutable; start with {@link #of} and modify with the {@code
 * with…} methods.
 *
 * <p>If the computation asks for state or another service that the harness was not given, the
 * harness starts a node for that run, as {@code Cusinart.local(1)} does.
 *
 * @param <I> the input type of the computation
 * @param <O> its result type
 */
public final class TaskHarness<I, O> {

  private final DistributedComputation<I, O> computation;
  private final int attempt;
  private final Instant deadline;
  private final int cancelAtCheck;
  private final SerializationSettings serialization;
  private final HarnessServices.Given services;

  private TaskHarness(
      DistributedComputation<I, O> computation,
      int attempt,
      Instant deadline,
      int cancelAtCheck,
      SerializationSettings serialization,
      HarnessServices.Given services) {
    this.computation = computation;
    this.attempt = attempt;
    this.deadline = deadline;
    this.cancelAtCheck = cancelAtCheck;
    this.serialization = serialization;
    this.services = services;
  }

  /**
   * Creates a harness for the first attempt of a task that is never cancelled and has no deadline,
   * with the serialization settings of {@link NodeSettings#defaults()}.
   */
  public static <I, O> TaskHarness<I, O> of(DistributedComputation<I, O> computation) {
    return new TaskHarness<>(
        computation,
        1,
        Instant.MAX,
        Integer.MAX_VALUE,
        NodeSettings.defaults().kernel().serialization(),
        HarnessServices.Given.NONE);
  }

  /**
   * Runs the computation with this input and returns the result.
   *
   * @throws RuntimeFailure.Invalid if the computation, input or result may not be serialized; the
   *     message is one line with the path and says what to do
   * @throws Exception the unchanged exception of the body
   */
  public static <I, O> O run(DistributedComputation<I, O> computation, I input) throws Exception {
    return of(computation).run(input).value();
  }

  /** Returns this harness for another attempt, counted from 1. */
  public TaskHarness<I, O> withAttempt(int newAttempt) {
    if (newAttempt < 1) {
      throw new IllegalArgumentException("the attempt must be at least 1 but is " + newAttempt);
    }
    return new TaskHarness<>(
        computation, newAttempt, deadline, cancelAtCheck, serialization, services);
  }

  /**
   * Returns this harness with a deadline that the body can read. The harness does not enforce it.
   */
  public TaskHarness<I, O> withDeadline(Instant newDeadline) {
    return new TaskHarness<>(
        computation, attempt, newDeadline, cancelAtCheck, serialization, services);
  }

  /**
   * Returns this harness with a cancellation. It takes effect at the given call of {@code
   * cancelled()} by the body, counted from 1: that call returns true, and the thread of the body is
   * interrupted once.
   */
  public TaskHarness<I, O> withCancelAtLook(int look) {
    if (look < 1) {
      throw new IllegalArgumentException(
          "the number of the call must be at least 1 but is " + look);
    }
    return new TaskHarness<>(computation, attempt, deadline, look, serialization, services);
  }

  /** Returns this harness with an engine for nested tasks of the body. */
  public TaskHarness<I, O> withEngine(ExecutionEngine newEngine) {
    return withServices(
        new HarnessServices.Given(services.objects(), services.node(), Optional.of(newEngine)));
  }

  /** Returns this harness with the object that the body gets for a type, such as a fake. */
  public <T> TaskHarness<I, O> withService(Class<T> type, T service) {
    return withServices(services.with(type, service));
  }

  /** Returns this harness with the services of a node, whose state outlasts the runs. */
  public TaskHarness<I, O> withServicesOf(KernelServices node) {
    return withServices(
        new HarnessServices.Given(services.objects(), Optional.of(node), services.engine()));
  }

  private TaskHarness<I, O> withServices(HarnessServices.Given given) {
    return new TaskHarness<>(computation, attempt, deadline, cancelAtCheck, serialization, given);
  }

  /** Returns this harness with these entries as the configurable part of the allow-list. */
  public TaskHarness<I, O> withAllowed(String... names) {
    return new TaskHarness<>(
        computation,
        attempt,
        deadline,
        cancelAtCheck,
        new SerializationSettings(
            List.of(names), serialization.maxDepth(), serialization.maxBytes()),
        services);
  }

  /**
   * Runs the computation with this input. May be called repeatedly; runs are independent of each
   * other.
   *
   * @throws RuntimeFailure.Invalid if the computation, input or result may not be serialized; the
   *     message is one line with the path and says what to do
   * @throws Exception the unchanged exception of the body
   */
  public TaskRun<O> run(I input) throws Exception {
    try (var ofRun = new HarnessServices(services)) {
      return run(input, ofRun);
    }
  }

  private TaskRun<O> run(I input, HarnessServices ofRun) throws Exception {
    var codec =
        UserObjectCodec.create(serialization, Thread.currentThread().getContextClassLoader())
            .withApplicationClasses(ReferenceConf.load("cusinart"));
    codec.allowBuildClassesWhen(() -> CodeSettings.from(ReferenceConf.load("cusinart")).shipping());
    byte[] body = codec.encode(computation);
    byte[] encodedInput = codec.encode(input);
    var context = new HarnessContext(attempt, deadline, cancelAtCheck, services.engine(), ofRun);
    byte[] result = codec.encode(execute(codec, body, encodedInput, context));
    ofRun.requireFinished();
    return new TaskRun<>(
        read(codec, result),
        computation.estimateCost(input),
        context.progress(),
        context.checks(),
        body.length + encodedInput.length,
        result.length);
  }

  private O execute(UserObjectCodec codec, byte[] body, byte[] encodedInput, HarnessContext context)
      throws Exception {
    DistributedComputation<I, O> copy = read(codec, body);
    try {
      return copy.execute(read(codec, encodedInput), context);
    } finally {
      Thread.interrupted(); // clears an interrupt that was meant for the body
    }
  }

  // The cast is safe, because the bytes were encoded from a T.
  @SuppressWarnings({"unchecked", "NullAway", "TypeParameterUnusedInFormals"})
  private static <T> T read(UserObjectCodec codec, byte[] bytes) {
    return (T) codec.decode(bytes);
  }
}
