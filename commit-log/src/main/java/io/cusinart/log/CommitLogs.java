package io.cusinart.log;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Registration;
import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.client.LogConnection;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.Configure;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * The commit logs of a cluster, whose workers run the service {@code log}. Tasks get them from
 * {@code task.service(CommitLogs.class)}, and programs from {@code
 * services().service(CommitLogs.class)} or {@link #open}. Thread-safe.
 *
 * <p>A call fails with {@link RuntimeFailure.Unavailable} if it was certainly not carried out, with
 * {@link RuntimeFailure.Indeterminate} if it may have been, and with {@link RuntimeFailure.Invalid}
 * if it cannot succeed as it is. The methods of this class block; stages complete on threads that
 * may block.
 */
public final class CommitLogs implements AutoCloseable {

  private final LogConnection connection;
  private final AppendWindow window;
  private final boolean ofNode;
  private final Set<LogProcessor> processors = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final Registration leaving;

  private CommitLogs(
      KernelServices node, LogConnection connection, AppendWindow window, boolean ofNode) {
    this.connection = connection;
    this.window = window;
    this.ofNode = ofNode;
    this.leaving = node.beforeLeaving(this::stopProcessors);
  }

  /** Creates the instance that the tasks of a node share, and that they cannot close. */
  static CommitLogs ofNode(KernelServices node, LogConnection connection) {
    var window = new AppendWindow();
    var _ = node.beforeLeaving(window::close);
    return new CommitLogs(node, connection, window, true);
  }

  /**
   * Opens the logs on a worker or on a client node. Blocks.
   *
   * @throws RuntimeFailure if the workers do not run the service {@code log}
   */
  public static CommitLogs open(KernelServices node) {
    CommitLogs shared =
        LogConnection.isWorker(node) ? node.service(CommitLogs.class) : ofClient(node);
    return new CommitLogs(node, shared.connection, shared.window, false);
  }

  /** Connects a client node once, for as long as it runs. */
  static CommitLogs ofClient(KernelServices node) {
    synchronized (CommitLogs.class) {
      return node.findService(CommitLogs.class)
          .orElseGet(() -> {
            LogConnection connection = LogConnection.ofClient(node);
            var _ = node.beforeLeaving(connection::close);
            CommitLogs logs = ofNode(node, connection);
            var _ = node.provide(CommitLogs.class, logs);
            return logs;
          });
    }
  }

  /**
   * Creates a log, or returns it unchanged if it exists.
   *
   * @param name 1 to 64 of {@code A-Z a-z 0-9 . _ -}, beginning with a letter or digit
   */
  public CommitLog create(String name) {
    return configure(name, Configure.getDefaultInstance());
  }

  /** Creates a log if necessary, and sets its retention. */
  public CommitLog create(String name, Retention retention) {
    return configure(
        name,
        Configure.newBuilder()
            .setRetainBytes(retention.bytes())
            .setRetainMillis(retention.age().toMillis())
            .build());
  }

  private CommitLog configure(String name, Configure settings) {
    return get(Stages.join(call(client -> client.configure(name, settings))).getName());
  }

  /** Returns a log without asking whether it exists. The log {@code default} always does. */
  public CommitLog get(String name) {
    return new CommitLog(this, name);
  }

  /** Deletes a log with its records and groups. */
  public void delete(String name) {
    var _ = Stages.join(call(client -> client.delete(name)));
  }

  /** Describes all logs, in the order of their names. */
  public List<LogDescription> list() {
    return Stages.join(call(LogClient::list)).stream().map(LogDescription::of).toList();
  }

  LogClient client() {
    return connection.client();
  }

  AppendWindow window() {
    return window;
  }

  void requireOpen() {
    if (closed.get()) {
      throw Code.FAILED_PRECONDITION.failure("the commit logs are closed; open them again");
    }
  }

  /** Makes a call, whose stage also reports a refusal. */
  <T> CompletionStage<T> call(Function<LogClient, CompletionStage<T>> call) {
    try {
      requireOpen();
      return toApi(call.apply(client()));
    } catch (LogFailure | RuntimeFailure refused) {
      return CompletableFuture.failedStage(LogFailure.of(refused).toRuntimeFailure());
    }
  }

  /** Returns a stage with the failures and the threads that this API promises. */
  static <T> CompletionStage<T> toApi(CompletionStage<T> stage) {
    return stage.handleAsync(
        (value, failed) -> {
          if (failed != null) {
            throw LogFailure.of(failed).toRuntimeFailure();
          }
          return value;
        },
        Thread::startVirtualThread);
  }

  /** Keeps a processor until it stops, so that {@link #close} can stop it. */
  void add(LogProcessor processor) {
    processors.add(processor);
    var _ = processor.whenStopped().whenComplete((_, _) -> processors.remove(processor));
    if (closed.get()) {
      processor.close();
    }
  }

  private void stopProcessors() {
    processors.forEach(LogProcessor::close);
  }

  /**
   * Stops the processors, waits up to 30 s for the appends that are in flight on this node, and
   * logs how many have failed. Does nothing to the instance that tasks share.
   */
  @Override
  public void close() {
    if (ofNode || closed.getAndSet(true)) {
      return;
    }
    leaving.close();
    stopProcessors();
    window.drain(AppendWindow.TIMEOUT);
  }
}
