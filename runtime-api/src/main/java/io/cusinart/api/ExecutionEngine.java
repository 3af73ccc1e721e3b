package io.cusinart.api;

import io.cusinart.api.actors.ActorHandle;
import io.cusinart.api.actors.ActorOptions;
import io.cusinart.api.actors.NamedActor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Flow;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs computations on the nodes of a cluster, each on the node that is expected to finish it
 * first. Thread-safe.
 *
 * {@snippet id="JavadocExamplesTest-engine" :
 * DistributedComputation<Integer, Integer> square = (n, task) -> n * n;
 * CompletionStage<Integer> one = engine.execute(square, 7);
 * List<Integer> many = engine.mapAll(square, List.of(1, 2, 3));
 * }
 *
 * <p><b>Delivery.</b> By default a task is delivered <b>at least once, with up to three
 * attempts</b>: if its node dies or stops responding, the task is started again on another node. A
 * body with side effects may therefore run more than once, even at the same time. Exactly one
 * result is returned. Choose {@link Delivery#atMostOnce()} for work that must not be repeated.
 *
 * <p><b>Results.</b> The stages returned by {@link #execute} and {@link TaskHandle#result()}
 * complete according to the task's {@link Outcome}:
 *
 * <table>
 * <caption>Outcome of a task and completion of its stage</caption>
 * <tr><th>{@link Outcome}</th><th>the stage completes</th></tr>
 * <tr><td>{@link Outcome.Completed}</td><td>with the value</td></tr>
 * <tr><td>{@link Outcome.Failed}: the body threw an exception</td>
 *     <td>exceptionally with {@link RuntimeFailure.ComputationFailed}</td></tr>
 * <tr><td>{@link Outcome.Failed}: the result cannot be encoded, or no node can decode the task</td>
 *     <td>exceptionally with {@link RuntimeFailure.Invalid}</td></tr>
 * <tr><td>{@link Outcome.Failed}: two nodes died while running the task</td>
 *     <td>exceptionally with {@link RuntimeFailure.NodesDied}</td></tr>
 * <tr><td>{@link Outcome.Rejected}</td>
 *     <td>exceptionally with {@link RuntimeFailure.Unavailable} (retry after)</td></tr>
 * <tr><td>{@link Outcome.Cancelled}</td>
 *     <td>exceptionally with {@link java.util.concurrent.CancellationException}</td></tr>
 * <tr><td>{@link Outcome.Unknown}</td>
 *     <td>exceptionally with {@link RuntimeFailure.Indeterminate}</td></tr>
 * </table>
 *
 * <p><b>Errors on submission.</b> A task that can never work is rejected by the submitting call
 * itself with {@link RuntimeFailure.Invalid}, before anything is sent. Examples are a class that
 * must not be sent (the message names the path of the field and the setting to change), also as the
 * declared result, an input over the size limit, and options that contradict each other.
 */
public interface ExecutionEngine extends AutoCloseable {

  /** Runs a computation with {@link Options#DEFAULT} and returns its result. */
  default <I, O> CompletionStage<O> execute(DistributedComputation<I, O> computation, I input) {
    return submit(computation, input, Options.DEFAULT).result();
  }

  /** Submits a computation with {@link Options#DEFAULT} and returns a handle to the task. */
  default <I, O> TaskHandle<O> submit(DistributedComputation<I, O> computation, I input) {
    return submit(computation, input, Options.DEFAULT);
  }

  /**
   * Submits a computation with these options and returns a handle to the task.
   *
   * <p>The engine limits how many tasks and bytes may be in flight. Beyond that limit the task ends
   * as {@link Outcome.Rejected} with {@link Outcome.Reason#QUEUE_FULL}. The method does not block,
   * with one exception: in the body of a task that has 16 or more nested tasks in flight, it waits
   * while the engine is at its limit.
   */
  <I, O> TaskHandle<O> submit(DistributedComputation<I, O> computation, I input, Options options);

  /** Submits a computation with the default options as modified by {@code change}. */
  default <I, O> TaskHandle<O> submit(
      DistributedComputation<I, O> computation, I input, UnaryOperator<Options> change) {
    return submit(computation, input, change.apply(Options.DEFAULT));
  }

  /**
   * Runs a computation for each input and publishes the outcomes as they arrive, in any order. The
   * sequence numbers of their task ids ascend in the order of the inputs.
   *
   * <p><b>Backpressure.</b> At most as many tasks are in flight as the subscriber has requested,
   * and at most 16,384, or twice as many as the workers can run at once if that is more. Inputs are
   * not read further ahead than that. The stream pauses while the engine has used three quarters of
   * its in-flight limit, in tasks or bytes. If the queues of all nodes are full, a task of the
   * stream waits for a free place until its deadline, where a single task would be rejected.
   *
   * <p><b>Duration.</b> A job may run for any time. Inputs wait in this engine until a worker has
   * capacity, and that time does not count towards their timeout. If this node is removed from the
   * cluster, for example because its process was paused, the job continues when it has rejoined.
   * Inputs that may have started are then run again if their delivery allows several attempts.
   *
   * <p><b>Batches.</b> Short tasks are sent in batches that take about one millisecond to run,
   * judged by measured run times: up to 1,024 inputs in a message, fewer if demand is small, so
   * that every worker gets some. At most 1,024 messages are in flight at a time, or more on a
   * cluster that needs them to keep its threads busy. Each input still has its own task id, receipt
   * and outcome, and a failure does not affect the others. The tasks of a batch share their
   * attempts, deadline and cancellation; a task that was cancelled before its turn is reported as
   * started if another one of its batch was. With {@link Options#withRetryOfFailures}, they share
   * only their first attempt.
   *
   * <p><b>Reading.</b> Inputs are read by the publishing thread and sent without delay. Outcomes
   * are published between the reads of a slow source. While a call of the iterator blocks, they
   * wait, and so do the inputs that were read just before it.
   *
   * <p><b>End of the stream.</b> An input that cannot be submitted ends the stream with {@link
   * RuntimeFailure.Invalid}. If the engine is closed while inputs are left, no further batch is
   * started, and the stream ends with {@link RuntimeFailure.Unavailable} after the outcomes of the
   * tasks in flight. Cancelling the subscription cancels the tasks in flight. Each subscriber runs
   * the computation on all inputs again.
   *
   * <p>A job delivers the outcomes that have arrived after each 10 ms in the iterator; a collection
   * of the JDK is read without such pauses. If no worker is eligible, the inputs of a new job are
   * rejected. A job that loses all its workers waits once for others, for the length of the
   * timeout, and then rejects its remaining inputs without waiting.
   */
  <I, O> Flow.Publisher<Outcome<O>> map(
      DistributedComputation<I, O> computation, Iterable<? extends I> inputs, Options options);

  /** Runs a computation for each input with {@link Options#DEFAULT} and publishes the outcomes. */
  default <I, O> Flow.Publisher<Outcome<O>> map(
      DistributedComputation<I, O> computation, Iterable<? extends I> inputs) {
    return map(computation, inputs, Options.DEFAULT);
  }

  /**
   * Runs a computation for each input, as {@link #map} does, and returns the results in the order
   * of the inputs. Blocks. The first task that ends without a result cancels the others, and its
   * exception is thrown according to the table above, with the index of its input in the message.
   * Of the inputs that were read ahead, those with the highest declared cost start first.
   *
   * <p>All results are kept in the caller's heap. The call fails with {@code
   * RuntimeFailure.Invalid} when less than a twelfth of that heap is free, or up to a quarter for
   * large results, and the outstanding results would not fit into the free part. A call that has
   * failed stops reading its inputs.
   *
   * @return an unmodifiable list
   * @throws RuntimeFailure if a task failed, was rejected, or its outcome is unknown
   * @throws java.util.concurrent.CancellationException if a task was cancelled or the calling
   *     thread is interrupted
   */
  <I, O> List<O> mapAll(
      DistributedComputation<I, O> computation, Iterable<? extends I> inputs, Options options);

  /**
   * Runs a computation for each input with {@link Options#DEFAULT} and returns the results in
   * order. Blocks.
   */
  default <I, O> List<O> mapAll(
      DistributedComputation<I, O> computation, Iterable<? extends I> inputs) {
    return mapAll(computation, inputs, Options.DEFAULT);
  }

  /**
   * Like {@link #map(DistributedComputation, Iterable, Options)}, with a name or a progress bar.
   */
  <I, O> Flow.Publisher<Outcome<O>> map(
      DistributedComputation<I, O> computation, Iterable<? extends I> inputs, JobOptions options);

  /**
   * Like {@link #mapAll(DistributedComputation, Iterable, Options)}, with a name or a progress bar.
   */
  <I, O> List<O> mapAll(
      DistributedComputation<I, O> computation, Iterable<? extends I> inputs, JobOptions options);

  /**
   * Runs a computation for each input, as {@link #map} does, and returns the outcomes with their
   * inputs as they arrive, in any order. A failed task does not end the stream.
   *
   * <p>The job starts with the stream's terminal operation, which blocks while it waits for
   * outcomes. Memory does not grow with the number of inputs, because the job pauses if the caller
   * falls behind. <b>Close the stream</b>, which cancels the remaining tasks. Only {@code close} is
   * thread-safe.
   */
  <I, O> Stream<InputOutcome<I, O>> stream(
      DistributedComputation<I, O> computation, Iterable<? extends I> inputs, JobOptions options);

  /** Streams the outcomes of a job whose tasks have these options. */
  default <I, O> Stream<InputOutcome<I, O>> stream(
      DistributedComputation<I, O> computation, Iterable<? extends I> inputs, Options options) {
    return stream(computation, inputs, JobOptions.DEFAULT.withTasks(options));
  }

  /** Streams the outcomes of a job with {@link JobOptions#DEFAULT}. */
  default <I, O> Stream<InputOutcome<I, O>> stream(
      DistributedComputation<I, O> computation, Iterable<? extends I> inputs) {
    return stream(computation, inputs, JobOptions.DEFAULT);
  }

  /**
   * Encodes a value once and returns a handle that any task may capture. Each worker fetches the
   * value from this node when a task first asks for it. It is released when the handle is closed or
   * this node leaves the cluster, and one that a task has shared also when the task's program ends.
   *
   * @throws RuntimeFailure.Invalid if the value is not serializable or too large
   * @throws RuntimeFailure.Unavailable if this node's open values would exceed a quarter of its
   *     heap
   */
  <T> Shared<T> share(T value);

  /**
   * Submits a computation whose result stays on the workers, and returns a handle that other tasks
   * may capture. Returns at once, but waits while the engine is at its in-flight limit. The
   * computation may return {@link Parts}.
   *
   * <p>Any task depends on every {@link SharedResult} in its computation or input. It waits on this
   * node until they exist, and that time does not count towards its timeout. If one of them fails,
   * the task fails without starting.
   *
   * <p>The result is deleted when the handle is closed and no unfinished task needs it, or when
   * this node leaves the cluster. A handle that a task has created is closed when its attempt ends.
   *
   * @throws RuntimeFailure.Invalid if the delivery is effectively once, or a captured handle was
   *     closed
   */
  <I, O> SharedResult<O> submitShared(
      DistributedComputation<I, O> computation, I input, Options options);

  /** Submits a computation whose result stays on the workers, with {@link Options#DEFAULT}. */
  default <I, O> SharedResult<O> submitShared(DistributedComputation<I, O> computation, I input) {
    return submitShared(computation, input, Options.DEFAULT);
  }

  /**
   * Calls {@link #submitShared} for each input, and reports the tasks as one job, with a name or a
   * progress bar. Returns the handles in the order of the inputs, without waiting for the tasks. If
   * an input cannot be submitted, the handles of the earlier ones are closed.
   */
  <I, O> List<SharedResult<O>> mapShared(
      DistributedComputation<I, O> computation, List<? extends I> inputs, JobOptions options);

  /** Spawns an actor with {@link ActorOptions#DEFAULT}. Blocks. */
  default <T> ActorHandle<T> spawn(ActorHandle.Factory<T> factory) {
    return spawn(factory, ActorOptions.DEFAULT);
  }

  /**
   * Creates an object on a worker, and returns the handle through which it is called. Blocks until
   * the factory has returned. The factory runs as a task, at most once, and its failure is thrown
   * according to the table above.
   *
   * @throws RuntimeFailure.Unavailable if no worker has room for the actor
   */
  <T> ActorHandle<T> spawn(ActorHandle.Factory<T> factory, ActorOptions options);

  /**
   * Returns the living actor of a name, like {@link #named(String, Class, ActorHandle.Factory)},
   * but never spawns it. Blocks.
   *
   * @throws RuntimeFailure.Invalid if no actor has the name
   */
  default <T> NamedActor<T> named(String name, Class<T> type) {
    return named(name, type, null, ActorOptions.DEFAULT);
  }

  /** Returns or spawns the actor of a name, with {@link ActorOptions#DEFAULT}. Blocks. */
  default <T> NamedActor<T> named(
      String name, Class<? super T> type, ActorHandle.Factory<T> factory) {
    return named(name, type, factory, ActorOptions.DEFAULT);
  }

  /**
   * Returns the living actor of a name, or {@linkplain #spawn spawns} it. Of the programs that race
   * for a name, only one runs its factory. Blocks until the object exists. Asking again for a
   * living actor takes one round trip to its worker.
   *
   * @param name 1 to 200 of {@code A-Z a-z 0-9 . _ : / -}, beginning with a letter or digit
   * @param type a class or interface of the object, which is matched by its simple name
   * @param factory null if only other programs may spawn the actor
   * @param options the timeout applies to this handle, and the placement to objects that it spawns
   * @throws RuntimeFailure.Invalid if the actor of that name has another type
   */
  <T> NamedActor<T> named(
      String name,
      Class<? super T> type,
      ActorHandle.@Nullable Factory<T> factory,
      ActorOptions options);

  /** Runs a computation on every worker that is up, with {@link Options#DEFAULT}. */
  default <I, O> Map<NodeId, CompletionStage<O>> broadcast(
      DistributedComputation<I, O> computation, I input) {
    return broadcast(computation, input, Options.DEFAULT);
  }

  /**
   * Runs a computation once on every worker that is up and returns a stage for each of them. If a
   * node dies, its stage completes exceptionally with {@link RuntimeFailure.Indeterminate}; the
   * other nodes are not affected, and the computation is not tried elsewhere.
   *
   * @param options the target restricts the workers; the delivery is ignored, because each worker
   *     is sent the computation once
   * @return one stage for each worker, by node name; empty if no worker that is up matches the
   *     target
   */
  <I, O> Map<NodeId, CompletionStage<O>> broadcast(
      DistributedComputation<I, O> computation, I input, Options options);

  /** Returns a view of this engine as an {@link ExecutorService}, with {@link Options#DEFAULT}. */
  default ExecutorService asExecutorService() {
    return asExecutorService(Options.DEFAULT);
  }

  /**
   * Returns a view of this engine as an {@link ExecutorService} that runs everything submitted to
   * it as tasks of the cluster. The view is thread-safe.
   *
   * <p><b>A task may run more than once</b>, even on two nodes at the same time: as with every task
   * of this engine, delivery is at least once with up to three attempts unless {@code options} say
   * otherwise. Other executors do not do that; {@link Delivery#atMostOnce()} comes closest to them.
   *
   * <p><b>Tasks must be encodable.</b> A {@link java.util.concurrent.Callable} or {@link Runnable}
   * must be a record, an object of an allowed class, or a lambda that is also {@link
   * java.io.Serializable}, either by a cast such as {@code (Callable<Integer> & Serializable)} or
   * through an interface of your own; a plain lambda cannot be encoded. The same holds for the
   * value that a Callable returns. If a task cannot be encoded, the submitting call throws a {@link
   * java.util.concurrent.RejectedExecutionException} that names the reason. So does every call
   * after {@code shutdown} and once this engine is closed. The result passed along with a Runnable
   * is not sent to the node. A task works on copies: changes that it makes to captured objects are
   * not visible to the submitter.
   *
   * <p><b>Use with JDK classes.</b> An {@link java.util.concurrent.ExecutorCompletionService}
   * returns results as they arrive. The functions passed to {@code supplyAsync} and similar methods
   * of {@link java.util.concurrent.CompletableFuture} can only run locally, so the view rejects
   * them. Use {@link TaskHandle#result()} instead.
   *
   * <p><b>Futures.</b> {@code get} returns the value or throws an {@link
   * java.util.concurrent.ExecutionException} whose cause is the {@link RuntimeFailure} named in the
   * table above. An exception thrown by the task arrives as text in {@link
   * RuntimeFailure.ComputationFailed}; if {@code cusinart.serialization.exceptions} lists its
   * class, the cause is that exception itself. {@code get} throws a {@link
   * java.util.concurrent.CancellationException} if the task was cancelled, also by the timeout of
   * {@code options}, which is 5 minutes by default. {@code cancel(true)} completes the Future at
   * once and requests the cancellation of the task; {@code cancel(false)} only completes the
   * Future. Failures of tasks started by {@code execute} are logged.
   *
   * <p><b>Timeout.</b> With the default timeout, tasks are treated like the inputs of a {@link
   * #map}: their timeout starts when they are first sent to a worker. Any other timeout starts at
   * submission.
   *
   * <p><b>Shutdown.</b> {@code shutdown} and {@code close} end only the view, never this engine,
   * and each call of this method returns an independent view. A view is terminated when all its
   * tasks have an outcome. {@code shutdownNow} cancels them and returns an empty list, because all
   * of them were submitted already.
   *
   * <p>{@code invokeAll}, {@code invokeAny} and the wrappers of {@code Executors} work, but a
   * {@code FutureTask} that is passed to {@code execute} is rejected. An adapter of {@code
   * Executors.callable} needs {@code sun.misc.Unsafe}, or the JVM option {@code --add-opens
   * java.base/java.util.concurrent=ALL-UNNAMED}.
   *
   * @param options apply to every task of the view
   * @throws RuntimeFailure.Invalid if an option is not supported
   */
  ExecutorService asExecutorService(Options options);

  /** Returns the nodes known to this engine, sorted by name. */
  List<NodeInfo> nodes();

  /**
   * Closes the engine: rejects new tasks, waits up to {@code timeout} for those in flight and then
   * cancels the rest, whose number it reports on standard error or in a worker's log. Blocks,
   * except in the body of a task, where it starts closing and returns immediately, since it might
   * otherwise wait for itself. May be called repeatedly and by several threads.
   */
  void close(Duration timeout);

  /** Closes the engine with a timeout of 30 seconds, see {@link #close(Duration)}. */
  @Override
  default void close() {
    close(Duration.ofSeconds(30));
  }
}
