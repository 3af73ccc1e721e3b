package io.cusinart.childjvms.isolation;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.execution.TaskScopes;
import io.cusinart.core.execution.isolation.ChildJvms;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.core.shared.SharedValues;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import io.cusinart.core.support.exit.ChildProcesses;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One child JVM, as its worker sees it. It serves one build of one program. Thread-safe. */
final class ChildJvm {
  /** The time in which a child closes the values of its program. */
  static final Duration EXIT_TIMEOUT = Duration.ofSeconds(15);

  /** The time in which a cancelled task can clean up before its child is killed. */
  private static final Duration KILL_DELAY = Duration.ofSeconds(3);

  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration STACK_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration REPORT_TIMEOUT = Duration.ofMillis(500);
  private static final Duration WATCH_INTERVAL = Duration.ofMillis(500);
  private static final String SOCKET = "link";
  private static final Logger LOG = LoggerFactory.getLogger(ChildJvm.class);

  /**
   * The tasks that may share a child.
   *
   * @param build null for the worker's own classes
   * @param declared whether the tasks declare their memory
   */
  record Kind(long program, ChildJvms.@Nullable Build build, boolean declared) {}

  private final Kind kind;
  final long heapBytes;

  private final ChildCommandLine commands;
  private final HostMemory memory;
  private final RecordedChildren recorded;
  private final Runnable onChange;
  private final Map<AttemptKey, ChildRun> runs = new ConcurrentHashMap<>();
  private final CompletableFuture<Process> process = new CompletableFuture<>();
  private final CompletableFuture<ChildLink> ready = new CompletableFuture<>();
  private volatile BiConsumer<Boolean, String> output = (_, _) -> {};
  private volatile Origin origin = Origin.NONE;
  private volatile long idleSinceNanos = System.nanoTime();
  private volatile boolean surplus;
  private volatile boolean retired;
  private volatile boolean ended;

  /**
   * Creates a child that has no process yet.
   *
   * @param onChange is called without a lock when the child may have become available, or has ended
   */
  ChildJvm(
      Kind kind,
      long heapBytes,
      ChildCommandLine commands,
      HostMemory memory,
      RecordedChildren recorded,
      Runnable onChange) {
    this.kind = kind;
    this.heapBytes = heapBytes;
    this.commands = commands;
    this.memory = memory;
    this.recorded = recorded;
    this.onChange = onChange;
  }

  /**
   * Starts the process on a thread that has nothing of the calling task. Does not block.
   *
   * @param room the measurement by which the child fits
   */
  void start(ProgramEnvironment environment, ChildMemory room) {
    Thread thread =
        Thread.ofVirtual()
            .name("cusinart-child")
            .inheritInheritableThreadLocals(false)
            .unstarted(() -> {
              try {
                ChildLink link = launch(environment);
                // Another worker may have started a child for the same room. The older one stays.
                if (memory.measure().claimedUpTo(pid()) > room.roomBytes()) {
                  retired = true;
                }
                idleSinceNanos = System.nanoTime();
                ready.complete(link);
                onChange.run();
                watch(process.resultNow(), room.isLimited());
              } catch (IOException | InterruptedException | RuntimeFailure failed) {
                failStart(failed);
              } finally {
                memory.forget();
                ended = true;
                onChange.run();
              }
            });
    thread.setContextClassLoader(commands.loader());
    thread.start();
  }

  /** Ctrl-C hits a child until it has its own group. The pool then starts another. */
  private void failStart(Exception cause) {
    kill();
    if (!process.isDone() || process.join().onExit().join().exitValue() != ChildExit.INTERRUPTED) {
      ready.completeExceptionally(
          new RuntimeFailure.Invalid(
              "a child JVM cannot start: %s; see the log of the node"
                  .formatted(cause.getMessage())));
    }
  }

  private ChildLink launch(ProgramEnvironment environment) throws IOException {
    Path directory = TemporaryDirectory.createForSocket(SOCKET.length());
    Path socket = directory.resolve(SOCKET);
    ChildLink link;
    try (var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(socket));
      Process started = commands.start(heapBytes, socket, kind.build(), environment);
      process.complete(started);
      killUnlessDone(ready, START_TIMEOUT);
      var _ = started.onExit().thenRun(() -> closeQuietly(server));
      link = new ChildLink(server.accept(), commands.maxMessageBytes());
    } catch (ClosedChannelException _) {
      throw new IOException("it has exited with status " + process.resultNow().exitValue());
    } finally {
      TemporaryDirectory.delete(directory);
    }
    recorded.add(
        link,
        process.resultNow().onExit(),
        recordings -> commands.setupOf(kind.build(), environment, recordings));
    try {
      var _ = link.receive();
    } catch (IOException _) {
      link.close();
      throw new IOException("it has exited with a heap of %s MiB".formatted(heapBytes >> 20));
    }
    return link;
  }

  private static void closeQuietly(ServerSocketChannel server) {
    try {
      server.close();
    } catch (IOException _) {
      // The descriptor is released in any case.
    }
  }

  /**
   * Retires the child when its program has ended or its container has become too full, and fails
   * its tasks when it has exited.
   */
  private void watch(Process running, boolean inContainer) throws InterruptedException {
    ChildLink link = ready.resultNow();
    Thread reader =
        Thread.ofPlatform().daemon().name("cusinart-child-" + pid()).start(() -> read(link));
    ChildJvms.Build build = kind.build();
    while (!running.waitFor(WATCH_INTERVAL)) {
      surplus = inContainer && exceedsContainer();
      if (retired
          || isSurplusAndIdle()
          || (build == null ? hasProgramEnded() : build.unloaded().getAsBoolean())) {
        retire();
      }
    }
    ChildGroup.kill(pid());
    // A process that the task has forked may keep the socket open.
    var _ = reader.join(KILL_DELAY);
    link.close();
    reader.join();
    failRuns(ChildExit.of(running.exitValue(), heapBytes, commands.findCrashReport(pid())));
  }

  private boolean hasProgramEnded() {
    return commands.node().membership().now().member(kind.program()).isEmpty()
        && !commands.node().service(TaskScopes.class).keeps(kind.program());
  }

  private boolean exceedsContainer() {
    ChildMemory now = memory.recent();
    return now.claimedUpTo(pid()) > now.limitBytes();
  }

  /** A surplus child still takes the nested tasks of its own, which may have no other place. */
  private boolean isSurplusAndIdle() {
    return surplus && runs.isEmpty();
  }

  private void read(ChildLink link) {
    try {
      while (true) {
        handle(link.receive(), link);
      }
    } catch (IOException _) {
      // The child has ended, or was told to.
    } finally {
      retired = true;
      killUnlessDone(process.resultNow().onExit(), EXIT_TIMEOUT);
    }
  }

  private void handle(Object message, ChildLink link) {
    SharedValues shared = commands.node().service(SharedValues.class);
    switch (message) {
      case ChildMessage.Line(boolean error, String text) -> output.accept(error, text);
      case ChildMessage.GetShared(long call, String owner, long id) ->
          link.answer(call, () -> shared.getEncoded(owner, id).bytes());
      case ChildMessage.Share(long call, byte[] bytes, var headers) ->
          link.answer(
              call,
              () ->
                  ByteBuffer.allocate(Long.BYTES)
                      .putLong(
                          shared
                              .share(new Payload(bytes), shared, origin.withHeaders(headers))
                              .id())
                      .array());
      case ChildMessage.Release(long id) -> shared.releaseFor(kind.program(), id);
      case ChildMessage.Decoded decoded -> pass(decoded.key(), message);
      case ChildMessage.FailedInput failed -> pass(failed.key(), message);
      case ChildMessage.Waiting waiting -> pass(waiting.key(), message);
      case ChildMessage.Stored stored -> pass(stored.key(), message);
      case Reply reply -> handleReply(reply);
      default -> throw new ProtocolFailure("a child JVM must not send " + message.getClass());
    }
  }

  private void handleReply(Reply reply) {
    switch (reply instanceof Reply.WithWrites both ? both.reply() : reply) {
      case Reply.Reported _, Reply.Located _, Reply.Partial _ -> pass(reply.key(), reply);
      case Reply.Missing _ -> {} // The task had ended before its cancellation arrived.
      case Reply.Recalled recalled when recalled.kept() > 0 -> {} // The slice was over already.
      default -> end(reply);
    }
  }

  private void pass(AttemptKey key, Object message) {
    Optional.ofNullable(runs.get(key)).ifPresent(run -> run.onMessage(message, commands.loader()));
  }

  private void end(Reply reply) {
    Optional<Reply> outOfMemory = ChildExit.explainOutOfMemory(reply, heapBytes);
    // The error may have left any class of the child in a broken state.
    retired |= outOfMemory.isPresent();
    idleSinceNanos = System.nanoTime();
    Optional.ofNullable(runs.remove(reply.key()))
        .ifPresent(run -> run.end(outOfMemory.orElse(reply)));
    onChange.run();
  }

  /** Blames the task that was not waiting for others. Those that were may be repeated. */
  private void failRuns(ChildExit exit) {
    List<ChildRun> lost;
    synchronized (this) {
      retired = true;
      lost = List.copyOf(runs.values());
      runs.clear();
    }
    for (ChildRun run : lost) {
      if (!run.isCancelled()) {
        LOG.warn(
            "Task [{}] has failed in child JVM [{}]: {}", run.running().id(), pid(), exit.text());
      }
      run.end(
          run.isCancelled()
              ? new Reply.GivenUp(run.task.key(), true)
              : exit.replyTo(run.task.key(), lost.size() > 1 && run.isWaiting()));
    }
  }

  /** Tests if the child may run a task of a kind, whose heap counts only if it is declared. */
  boolean suits(Kind wanted, long wantedHeap) {
    return kind.equals(wanted)
        && (!kind.declared() || (wantedHeap <= heapBytes && heapBytes <= 2 * wantedHeap));
  }

  /**
   * Takes a task if the child is ready and has none.
   *
   * @param besideParents whether to take it also if all tasks of the child wait, and are less deep
   */
  synchronized boolean tryTake(ChildRun run, boolean besideParents) {
    if (retired
        || isSurplusAndIdle()
        || ended
        || !ready.isDone()
        || ready.isCompletedExceptionally()
        || !runs.values().stream()
            .allMatch(each ->
                besideParents && each.isWaiting() && each.task.depth() < run.task.depth())) {
      return false;
    }
    runs.put(run.task.key(), run);
    return true;
  }

  /** Runs a task that was taken. After a cancellation, it waits for at most the given time. */
  Reply run(ChildRun run, Duration patience) {
    ChildLink link = ready.resultNow();
    AttemptKey key = run.task.key();
    output = run.attempt.output();
    origin = run.task.originOrNone().below(key.task());
    run.attempt.onStarted(
        new ChildJvms.Place(
            pid(),
            heapBytes,
            () -> framesOf(key),
            timedOut -> {
              var _ = link.send(new Request.Locate(key, timedOut));
            }));
    var _ = link.send(run.order());
    if (!run.await(link)) {
      var _ = link.send(new Request.Cancel(key));
      killUnlessDone(run.last, KILL_DELAY);
    }
    return run.last.isDone()
        ? run.last.resultNow()
        : run.last
            .copy()
            .completeOnTimeout(
                new Reply.GivenUp(key, true), patience.toNanos(), TimeUnit.NANOSECONDS)
            .join();
  }

  private List<String> framesOf(AttemptKey key) {
    return ready
        .resultNow()
        .call(call -> new ChildMessage.GetStack(call, key), STACK_TIMEOUT)
        .thenApply(bytes -> new String(bytes, StandardCharsets.UTF_8).lines().toList())
        .exceptionally(_ -> List.of("(the child JVM does not reply)"))
        .join();
  }

  /** Asks the child for the use of its heap. Completes normally, also without a reply. */
  CompletableFuture<ChildReport.Child> describe() {
    List<String> tasks = runs().stream().map(run -> run.running().id().toString()).toList();
    CompletableFuture<Long> used =
        ready.state() == Future.State.SUCCESS
            ? ready
                .resultNow()
                .call(ChildMessage.GetUsedHeap::new, REPORT_TIMEOUT)
                .thenApply(bytes -> ByteBuffer.wrap(bytes).getLong())
                .exceptionally(_ -> 0L)
            : CompletableFuture.completedFuture(0L);
    return used.thenApply(bytes -> new ChildReport.Child(pid(), heapBytes, bytes, tasks));
  }

  /** Lets the child take no further task, and ends it if it has none. */
  synchronized void retire() {
    retired = true;
    if (runs.isEmpty()) {
      ready.resultNow().close();
    }
  }

  private void killUnlessDone(CompletableFuture<?> step, Duration delay) {
    var _ =
        step.copy()
            .orTimeout(delay.toMillis(), TimeUnit.MILLISECONDS)
            .exceptionallyAsync(
                _ -> {
                  kill();
                  return null;
                },
                Thread::startVirtualThread);
  }

  private void kill() {
    retired = true;
    var _ =
        process.thenAccept(running -> {
          // A descendant may have left the group, which is killed after the exit.
          List<ProcessHandle> descendants = ChildProcesses.descendantsOf(running.toHandle());
          running.destroyForcibly();
          descendants.forEach(ProcessHandle::destroyForcibly);
        });
  }

  /** Throws a {@link RuntimeFailure} if the child has failed to start. */
  void checkStart() {
    if (ready.isCompletedExceptionally()) {
      throw (RuntimeFailure) ready.exceptionNow();
    }
  }

  /** Tests if the child is about to become available or to free its memory. */
  boolean isChanging() {
    return isStarting() || (retired && runs.isEmpty());
  }

  boolean isIdleFor(Duration time) {
    return !isChanging() && runs.isEmpty() && System.nanoTime() - idleSinceNanos >= time.toNanos();
  }

  boolean isStarting() {
    return !ready.isDone();
  }

  boolean hasEnded() {
    return ended;
  }

  /** Returns the id of the process; 0 if it has not started. */
  long pid() {
    return process.isDone() ? process.resultNow().pid() : 0;
  }

  List<ChildRun> runs() {
    return List.copyOf(runs.values());
  }
}
