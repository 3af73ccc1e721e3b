package io.cusinart.core.code;

import java.lang.StackWalker.Option;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import org.jspecify.annotations.Nullable;

/**
 * Creates threads for the common pool whose context class loader is that of the build whose code
 * they currently run. Parallel streams and {@code CompletableFuture} then find the services and
 * resources of that build, as they find those of the class path under {@code java}. Stateless.
 */
public final class CommonPoolThreads implements ForkJoinPool.ForkJoinWorkerThreadFactory {

  private static final String PROPERTY = "java.util.concurrent.ForkJoinPool.common.threadFactory";

  /** Called by the JDK. */
  public CommonPoolThreads() {}

  /** Selects this factory unless the user has chosen one. Must precede the pool's first use. */
  public static void install() {
    System.getProperties().putIfAbsent(PROPERTY, CommonPoolThreads.class.getName());
  }

  @Override
  public ForkJoinWorkerThread newThread(ForkJoinPool pool) {
    var thread = new PoolThread(pool);
    thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
    return thread;
  }

  private static final class PoolThread extends ForkJoinWorkerThread {

    private static final StackWalker STACK =
        StackWalker.getInstance(Set.of(Option.RETAIN_CLASS_REFERENCE, Option.SHOW_HIDDEN_FRAMES));

    /** Like the JDK's own threads of this pool, it clears its thread-local variables. */
    PoolThread(ForkJoinPool pool) {
      super(null, pool, false);
    }

    @Override
    public @Nullable ClassLoader getContextClassLoader() {
      ClassLoader assigned = super.getContextClassLoader();
      return ClassLoader.getSystemClassLoader().equals(assigned) ? loaderOnStack() : assigned;
    }

    /** Code that restores the loader which it has read must not bind the thread to its build. */
    @Override
    public void setContextClassLoader(@Nullable ClassLoader loader) {
      super.setContextClassLoader(
          Objects.equals(loader, loaderOnStack()) ? ClassLoader.getSystemClassLoader() : loader);
    }

    private ClassLoader loaderOnStack() {
      ClassLoader system = ClassLoader.getSystemClassLoader();
      return !equals(Thread.currentThread())
          ? system
          : STACK.walk(frames ->
              frames
                  .map(frame -> frame.getDeclaringClass().getClassLoader())
                  .filter(BuildClassLoader.class::isInstance)
                  .findFirst()
                  .orElse(system));
    }
  }
}
