package io.cusinart.childjvms.isolation;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.NodeId;
import io.cusinart.core.code.CodeSettings;
import io.cusinart.core.code.CommonPoolThreads;
import io.cusinart.core.code.LoadedBuild;
import io.cusinart.core.code.WorkerValues;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.execution.RunningAttempt;
import io.cusinart.core.execution.TaskScope;
import io.cusinart.core.execution.TaskScopes;
import io.cusinart.core.execution.TaskSnapshot;
import io.cusinart.core.execution.WorkerPools;
import io.cusinart.core.operator.debug.InputDescriber;
import io.cusinart.core.operator.debug.StackCommands;
import io.cusinart.core.operator.debug.TaskRecording;
import io.cusinart.core.operator.debug.TaskStreams;
import io.cusinart.core.program.PerWorker;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.core.support.exit.ChildProcesses;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * The main class of a child JVM. It runs the tasks of its worker in worker pools of its own, and
 * ends when the link does, which includes the death of the worker.
 */
public final class ChildMain implements TaskScopes, TaskScope.Output {
  /** The worker decides how many tasks run, so the pool must not make one wait. */
  private static final int MAX_THREADS = 1_024;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
  private static final Duration RECORDER_TIMEOUT = Duration.ofSeconds(30);

  private final ChildLink link;
  private final ChildMessage.Setup setup;
  private final ChildServices services;
  private final Optional<LoadedBuild> build;
  private final WorkerValues values = new WorkerValues();
  private final WorkerPools pools;
  private final ChildRecorder recorder;
  private final InputDescriber inputs;

  private ChildMain(ChildLink link, ChildMessage.Setup setup) throws IOException {
    Config config =
        ConfigFactory.parseString(setup.config()).withFallback(ReferenceConf.load("cusinart"));
    NodeSettings settings = NodeSettings.from(config);
    var own =
        UserObjectCodec.create(settings.kernel().serialization(), ChildMain.class.getClassLoader())
            .withApplicationClasses(config);
    own.allowBuildClassesWhen(
        () -> config.getBoolean(CodeSettings.SHIPPING) && !settings.kernel().tls().enabled());
    this.link = link;
    this.setup = setup;
    this.services = new ChildServices(link, setup.node(), settings, config);
    this.build =
        setup.jars().isEmpty()
            ? Optional.empty()
            : Optional.of(
                LoadedBuild.open(
                    setup.jars().stream().map(Path::of).toList(),
                    setup.serviceTypes(),
                    setup.buildEnvironment(),
                    own));
    Stream.concat(Stream.of(own), build.map(each -> each.codecs().values()).stream())
        .forEach(codec -> codec.useStore(services.storeOf(codec)));
    this.pools =
        new WorkerPools(
            new WorkerPools.NodeContext(
                new NodeId(setup.node()), 1, own, services::engine, services::find, () -> this),
            settings.kernel().execution().withCpuThreads(MAX_THREADS));
    this.inputs = new InputDescriber(own);
    this.recorder = new ChildRecorder(pools::attempts);
  }

  /** Connects to the socket that is the only argument, and runs tasks until it is closed. */
  public static void main(String[] args) throws IOException {
    ChildGroup.create();
    var link =
        new ChildLink(SocketChannel.open(UnixDomainSocketAddress.of(args[0])), Integer.MAX_VALUE);
    var setup = (ChildMessage.Setup) link.receive();
    setup.systemProperties().forEach(System::setProperty);
    CommonPoolThreads.install();
    TaskStreams.install();
    LoggerFactory.getILoggerFactory();
    Thread.setDefaultUncaughtExceptionHandler(new ChildErrorHandler());
    var child = new ChildMain(link, setup);
    Thread watch =
        Thread.ofPlatform().daemon().name("cusinart-child-waits").start(child::reportWaits);
    child.awaitRecordings(setup.recordings());
    link.send(new ChildMessage.Ready()).join();
    try {
      while (true) {
        child.handle(link.receive());
        LockSupport.unpark(watch);
      }
    } catch (IOException _) {
      child.end();
    }
  }

  private void handle(Object message) {
    if (message instanceof Request.RunTask task) {
      services.observeWritesOf(task);
    }
    if (message instanceof ChildMessage.GetStack(long call, AttemptKey key)) {
      var _ =
          link.send(new ChildMessage.Answer(call, stackOf(key).getBytes(StandardCharsets.UTF_8)));
    } else if (message instanceof ChildMessage.GetUsedHeap(long call)) {
      long used = Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
      var _ =
          link.send(
              new ChildMessage.Answer(call, ByteBuffer.allocate(Long.BYTES).putLong(used).array()));
    } else if (message instanceof ChildMessage.SetRecordings(long call, List<String> folders)) {
      var _ =
          recorder
              .recordOnly(folders)
              .whenComplete((_, _) -> {
                var _ = link.send(new ChildMessage.Answer(call, new byte[0]));
              });
    } else {
      pools.handleRequest((Request) message, reply -> link.send(services.complete(reply)).join());
    }
  }

  /** A recorder that fails or hangs keeps the child neither from its tasks nor from its end. */
  private void awaitRecordings(List<String> folders) {
    recorder
        .recordOnly(folders)
        .exceptionally(_ -> null)
        .completeOnTimeout(null, RECORDER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private String stackOf(AttemptKey key) {
    return pools.attempts().stream()
        .filter(each -> each.request().key().equals(key))
        .flatMap(each -> each.thread().stream())
        .flatMap(thread -> StackCommands.framesOf(thread).stream())
        .collect(Collectors.joining("\n"));
  }

  /** Lets the worker run other tasks while one waits for its own, however it does that. */
  private void reportWaits() {
    Set<AttemptKey> before = Set.of();
    while (true) {
      List<RunningAttempt> running = services.isConnected() ? pools.attempts() : List.of();
      Set<AttemptKey> now =
          running.stream()
              .filter(RunningAttempt::waitsForTasks)
              .map(each -> each.request().key())
              .collect(Collectors.toSet());
      for (RunningAttempt each : running) {
        AttemptKey key = each.request().key();
        if (now.contains(key) != before.contains(key)) {
          link.send(new ChildMessage.Waiting(key, now.contains(key))).join();
        }
      }
      before = now;
      LockSupport.parkNanos(POLL_INTERVAL.toNanos() * (running.isEmpty() ? 20 : 1));
    }
  }

  /** Cleans up as a worker does after a program, unless a task still runs, and halts. */
  private void end() {
    Runnable halt =
        () -> {
          ChildProcesses.descendantsOf(ProcessHandle.current())
              .forEach(ProcessHandle::destroyForcibly);
          // The worker may have died, and then cannot do this.
          ChildGroup.kill(ProcessHandle.current().pid());
          Runtime.getRuntime().halt(0);
        };
    awaitRecordings(List.of());
    if (pools.attempts().stream().allMatch(each -> each.thread().isEmpty())) {
      CompletableFuture.delayedExecutor(
              ChildJvm.EXIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
          .execute(halt);
      build.ifPresent(LoadedBuild::close);
      values.close();
      services.close();
    }
    halt.run();
  }

  @Override
  public TaskScope open(Request.RunTask task, CallingBody body) {
    return new TaskScope(
        build.filter(LoadedBuild::tryAcquire).orElse(null),
        build.isEmpty() ? "" : "it is not in the jars and class folders of the program",
        task.originOrNone().output() ? this : null);
  }

  @Override
  public void recordStart(RunningAttempt attempt) {
    String type =
        TaskRecording.declaringClassOf(attempt.computationClass().orElseThrow()).getName();
    link.send(new ChildMessage.Decoded(attempt.request().key(), type, attempt.computation()))
        .join();
  }

  /** The worker keeps the task when it gets the reply, but must not decode its input. */
  @Override
  public void recordFailure(TaskSnapshot task, Reply.Flaw flaw) {
    link.send(new ChildMessage.FailedInput(task.request().key(), inputs.decode(task))).join();
  }

  @Override
  public ProgramEnvironment environmentOf(Request.RunTask task) {
    return setup.environment();
  }

  @Override
  public PerWorker.Store perWorkerValuesOf(Request.RunTask task) {
    return values.storeOf(0);
  }

  /** Waits until the line has left this process, which may be about to crash. */
  @Override
  public void print(boolean error, String line) {
    link.send(new ChildMessage.Line(error, line)).join();
  }

  @Override
  public boolean isChildJvm() {
    return true;
  }

  @Override
  public CompletableFuture<Void> flush() {
    // The worker waits for the program before it passes on the reply.
    return CompletableFuture.completedFuture(null);
  }
}
