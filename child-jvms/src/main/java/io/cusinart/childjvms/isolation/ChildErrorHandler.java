package io.cusinart.childjvms.isolation;

/**
 * Halts a child JVM that may be unable to reply, because its heap stays full or one of the
 * runtime's threads has died. It allocates nothing before it halts for a full heap. Thread-safe.
 */
final class ChildErrorHandler implements Thread.UncaughtExceptionHandler {
  /** The exit status after an {@link OutOfMemoryError}. */
  static final int OUT_OF_MEMORY = 79;

  // Fields, because even the first use of a class or string literal allocates.
  private final Class<?> outOfMemory = OutOfMemoryError.class;
  private final Runtime runtime = Runtime.getRuntime();
  private final Thread main = Thread.currentThread();

  /** Creates the handler on the main thread. */
  ChildErrorHandler() {
    // Initializes the class of the JDK that halts.
    runtime.addShutdownHook(new Thread(() -> {}));
  }

  @Override
  public void uncaughtException(Thread thread, Throwable thrown) {
    if (outOfMemory.isInstance(thrown) || outOfMemory.isInstance(thrown.getCause())) {
      runtime.halt(OUT_OF_MEMORY);
    }
    boolean fatal = true;
    try {
      System.err.print("Exception in thread \"" + thread.getName() + "\" ");
      thrown.printStackTrace();
      fatal = thread.equals(main) || thread.getName().startsWith("cusinart-");
    } finally {
      if (fatal) {
        runtime.halt(1);
      }
    }
  }
}
