package io.cusinart.core.code;

import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.support.exit.ExitTrap;
import java.io.File;
import java.util.List;
import java.util.stream.Stream;

/**
 * The methods that the classes of a shipped build call after {@link CallSiteRewriter} has changed
 * them. Each acts on the task or the resources of its caller's build, on whichever thread it runs.
 */
public final class ProgramCalls {

  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  private ProgramCalls() {}

  private static ShippedClassLoader loaderOf(Class<?> caller) {
    return (ShippedClassLoader) caller.getClassLoader();
  }

  /** Records a new process, list of processes, temporary file, executor or directory listing. */
  public static void track(Object created) {
    ProgramResources resources = loaderOf(STACK.getCallerClass()).resources();
    if (created instanceof Stream<?> listing) {
      var caller = STACK.walk(frames -> frames.skip(1).findFirst()).orElseThrow();
      resources.listings().track(listing, caller.toStackTraceElement());
      return;
    }
    resources.track(created);
    CallingBody body = BodyThreads.caller();
    for (Object each : created instanceof List<?> pipeline ? pipeline : List.of(created)) {
      if (body != null && each instanceof Process child && !isSharedByTasks()) {
        body.addProcess(child);
      }
    }
  }

  /** Tests if the caller is a static initializer or the factory of a {@code PerWorker} value. */
  private static boolean isSharedByTasks() {
    return STACK.walk(frames ->
        frames.anyMatch(each ->
            each.getDeclaringClass() == WorkerValues.class
                || each.getMethodName().equals("<clinit>")));
  }

  /** Replaces {@link File#deleteOnExit}. */
  public static void deleteOnExit(File file) {
    loaderOf(STACK.getCallerClass()).resources().deleteOnExit(file);
  }

  /** Replaces {@link Runtime#addShutdownHook}. */
  public static void addShutdownHook(Runtime unused, Thread hook) {
    loaderOf(STACK.getCallerClass()).resources().addHook(hook);
  }

  /** Replaces {@link Runtime#removeShutdownHook}. */
  public static boolean removeShutdownHook(Runtime unused, Thread hook) {
    return loaderOf(STACK.getCallerClass()).resources().removeHook(hook);
  }

  /** Replaces {@link System#exit}. */
  public static void exit(int status) {
    ExitTrap.failTask("System.exit", status);
  }

  /** Replaces {@link Runtime#exit}. */
  public static void exit(Runtime unused, int status) {
    ExitTrap.failTask("Runtime.exit", status);
  }

  /** Replaces {@link Runtime#halt}. */
  public static void halt(Runtime unused, int status) {
    ExitTrap.failTask("Runtime.halt", status);
  }

  /** Returns the object that the caller configures in place of a Logback context or logger. */
  public static Object logging(Object target) {
    return loaderOf(STACK.getCallerClass()).logging().substitute(target);
  }

  /** Applies what the caller may have changed in the loggers of its build. */
  public static void applyLogging() {
    loaderOf(STACK.getCallerClass()).logging().applyToNode();
  }

  /** Returns the path from which the caller can load a native library. */
  public static String nativeLibrary(String path) {
    Class<?> caller = STACK.getCallerClass();
    loaderOf(caller).resources().libraries().addCaller(caller);
    return NativeLibraries.pathFor(loaderOf(caller), path);
  }
}
