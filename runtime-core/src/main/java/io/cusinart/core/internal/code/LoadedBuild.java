package io.cusinart.core.internal.code;

import io.cusinart.core.execution.TaskScope;
import io.cusinart.core.serialization.TaskCodecs;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * A shipped build with its class loader, and the count of the attempts that use it. Thread-safe.
 */
public final class LoadedBuild implements TaskScope.Build {
  private static final int UNLOADED = -1;

  private final String id;
  private final List<CodeFile> files;
  private final BuildClassLoader loader;
  private final TaskCodecs codecs;
  private final LongSupplier clock;
  private final AtomicInteger users = new AtomicInteger();
  private final BooleanSupplier unloaded = unloadedTest(users);
  private volatile long lastUsedNanos;

  LoadedBuild(
      List<CodeFile> files, BuildClassLoader loader, TaskCodecs codecs, LongSupplier clock) {
    this.id = CodeFile.idOf(files);
    this.files = List.copyOf(files);
    this.loader = loader;
    this.codecs = codecs;
    this.clock = clock;
    this.lastUsedNanos = clock.getAsLong();
  }

  /** Static, so that the result does not refer to the build. */
  private static BooleanSupplier unloadedTest(AtomicInteger users) {
    return () -> users.get() == UNLOADED;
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

  @Override
  public TaskCodecs codecs() {
    return codecs;
  }

  @Override
  public BooleanSupplier unloaded() {
    return unloaded;
  }

  /** Begins a use of the build. Returns false if it was unloaded. */
  public boolean tryAcquire() {
    return users.getAndUpdate(now -> now == UNLOADED ? now : now + 1) != UNLOADED;
  }

  @Override
  public void release() {
    touch();
    users.decrementAndGet();
  }

  void touch() {
    lastUsedNanos = clock.getAsLong();
  }

  long idleNanos() {
    return users.get() > 0 ? 0 : clock.getAsLong() - lastUsedNanos;
  }

  /** Prevents further uses. Returns false if the build is in use. */
  boolean tryUnload() {
    return users.compareAndSet(0, UNLOADED);
  }
}
