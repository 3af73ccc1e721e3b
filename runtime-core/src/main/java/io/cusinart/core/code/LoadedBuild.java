package io.cusinart.core.code;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.code.environment.BuildEnvironment;
import io.cusinart.core.execution.TaskScope;
import io.cusinart.core.program.PerWorker;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.protocol.context.BuildPropagators;
import io.cusinart.core.protocol.context.Propagators;
import io.cusinart.core.serialization.TaskCodecs;
import io.cusinart.core.serialization.UserObjectCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * A shipped build as one run of a program uses it: its class loader, its values, and the count of
 * the attempts that use it. Once it is retired, it takes no further attempts, and it is unloaded
 * when the last one has ended. Thread-safe.
 */
public final class LoadedBuild implements TaskScope.Build {

  private static final int MAX_CAUSES = 20;

  /** A build is loaded when its program connects, which often sends a task within this time. */
  private static final long FIRST_TASK_NANOS = 5_000_000_000L;

  private final long program;
  private final String id;
  private final List<CodeFile> files;
  private final ShippedClassLoader loader;
  private final TaskCodecs codecs;
  private final LongSupplier clock;
  private final WorkerValues values = new WorkerValues();
  private final BuildPropagators propagators = new BuildPropagators();

  /** The running attempts, plus one until the build is retired. */
  private final AtomicInteger references = new AtomicInteger(1);

  private final AtomicBoolean retired = new AtomicBoolean();
  private final CompletableFuture<Boolean> unused = new CompletableFuture<>();
  private final BooleanSupplier unloaded = unused::isDone;
  private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
  private volatile boolean interrupted;
  private volatile boolean usedByTask;
  private volatile long lastUsedNanos;

  LoadedBuild(
      long program,
      List<CodeFile> files,
      ShippedClassLoader loader,
      TaskCodecs codecs,
      LongSupplier clock) {
    this.program = program;
    this.id = CodeFile.idOf(files);
    this.files = List.copyOf(files);
    this.loader = loader;
    this.codecs = codecs;
    this.clock = clock;
    this.lastUsedNanos = clock.getAsLong();
  }

  /**
   * Loads the jars that a worker has stored into its child JVM.
   *
   * @param own the codec for the classes of the runtime
   * @param serviceTypes see {@link BuildClassLoader#serviceTypes}
   * @param passed the values of the program that this JVM may lack
   */
  public static LoadedBuild open(
      List<Path> jars, Set<String> serviceTypes, ProgramEnvironment passed, UserObjectCodec own)
      throws IOException {
    var loader =
        new ShippedClassLoader(
            jars, LoadedBuild.class.getClassLoader(), serviceTypes, new BuildEnvironment(passed));
    JdkRegistries.register(loader);
    return new LoadedBuild(
        0, List.of(), loader, new TaskCodecs(own.forLoader(loader)), System::nanoTime);
  }

  /** Releases the resources of a build that was {@linkplain #open opened}. Blocks. */
  public void close() {
    var _ = BuildCleanup.run(this);
  }

  long program() {
    return program;
  }

  String id() {
    return id;
  }

  /** Returns the files of the build, in the order of its class path. */
  public List<CodeFile> files() {
    return files;
  }

  @Override
  public BuildClassLoader loader() {
    return loader;
  }

  ShippedClassLoader shippedLoader() {
    return loader;
  }

  @Override
  public void checkProperties() {
    Optional<String> refusal = loader.environment().refusal();
    if (refusal.isPresent()) {
      throw new RuntimeFailure.Invalid(refusal.get());
    }
  }

  @Override
  public TaskCodecs codecs() {
    return codecs;
  }

  @Override
  public Propagators propagators(Propagators ofNode) {
    return propagators.get(ofNode, loader);
  }

  WorkerValues values() {
    return values;
  }

  @Override
  public PerWorker.Store perWorkerValues() {
    return values.storeOf(program);
  }

  @Override
  public BooleanSupplier unloaded() {
    return unloaded;
  }

  @Override
  public void onUnload(Runnable listener) {
    listeners.add(listener);
  }

  /** Returns a stage that completes when the build is retired and no attempt uses it. */
  CompletionStage<Boolean> whenUnused() {
    return unused;
  }

  @Override
  public void onInterrupt() {
    interrupted = true;
  }

  @Override
  public boolean retireIfBrokenBy(Throwable thrown) {
    boolean broken = interrupted && isFailedClass(thrown);
    if (broken) {
      retire();
    }
    return broken;
  }

  /** Tests if an exception says that the static initializer of a class has failed earlier. */
  private static boolean isFailedClass(Throwable thrown) {
    Throwable each = thrown;
    for (int i = 0; each != null && i < MAX_CAUSES; i++, each = each.getCause()) {
      if (each instanceof NoClassDefFoundError
          && each.getCause() instanceof ExceptionInInitializerError) {
        return true;
      }
    }
    return false;
  }

  /** Begins a use of the build. Returns false if it was retired. */
  public boolean tryAcquire() {
    return !retired.get() && references.getAndUpdate(now -> now == 0 ? 0 : now + 1) > 0;
  }

  /** Like {@link #tryAcquire}, for a task. */
  boolean tryAcquireForTask() {
    if (!usedByTask) {
      usedByTask = true;
    }
    return tryAcquire();
  }

  /** Tests if the program still runs, and has sent a task or has just connected. */
  boolean isInUse() {
    return !isRetired() && (usedByTask || idleNanos() < FIRST_TASK_NANOS);
  }

  @Override
  public void retain() {
    references.incrementAndGet();
  }

  @Override
  public void release() {
    touch();
    dropReference();
  }

  void touch() {
    lastUsedNanos = clock.getAsLong();
  }

  /** Returns the time since the last use; negative while an attempt uses the build. */
  long idleNanos() {
    return references.get() > 1 ? -1 : clock.getAsLong() - lastUsedNanos;
  }

  boolean isRetired() {
    return retired.get();
  }

  /** Prevents further uses. Idempotent. */
  void retire() {
    if (retired.compareAndSet(false, true)) {
      dropReference();
    }
  }

  private void dropReference() {
    if (references.decrementAndGet() == 0) {
      unused.complete(true);
      listeners.forEach(Runnable::run);
    }
  }
}
