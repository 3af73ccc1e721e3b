package io.cusinart.childjvms.isolation;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Optional;

/**
 * The POSIX process group of a child JVM, for which the JDK has no method. The signals of a
 * terminal do not reach it, and it still names the processes of a child that has crashed. It is no
 * session, because Linux may give each session as much CPU time as all workers together. Does
 * nothing in a JVM that cannot make native calls. Stateless.
 */
final class ChildGroup {
  private static final int SIGKILL = 9;
  private static final int SIGTTIN = 21;
  private static final int SIGTTOU = 22;
  private static final int SIG_IGN = 1;
  private static final Optional<MethodHandle> SETPGID = find("setpgid", JAVA_INT);
  private static final Optional<MethodHandle> KILLPG = find("killpg", JAVA_INT);

  /** A handler is passed and returned as a 64-bit address. */
  private static final Optional<MethodHandle> SIGNAL = find("signal", JAVA_LONG);

  private ChildGroup() {}

  @SuppressWarnings("restricted") // The signatures are those of POSIX.
  private static Optional<MethodHandle> find(String name, ValueLayout resultAndSecond) {
    try {
      Linker linker = Linker.nativeLinker();
      FunctionDescriptor signature =
          FunctionDescriptor.of(resultAndSecond, JAVA_INT, resultAndSecond);
      return linker
          .defaultLookup()
          .find(name)
          .map(address -> linker.downcallHandle(address, signature));
    } catch (IllegalCallerException | UnsupportedOperationException _) {
      return Optional.empty();
    }
  }

  /** Moves this process to a new group, which has the id of the process. */
  static void create() {
    // A terminal would otherwise stop the whole group when a task's tool reads or configures it.
    SIGNAL.ifPresent(function -> call(function, SIGTTIN, SIG_IGN));
    SIGNAL.ifPresent(function -> call(function, SIGTTOU, SIG_IGN));
    SETPGID.ifPresent(function -> call(function, 0, 0));
  }

  /** Kills the group that a process has created, if it has members. */
  static void kill(long creator) {
    KILLPG.ifPresent(function -> call(function, Math.toIntExact(creator), SIGKILL));
  }

  private static void call(MethodHandle function, int first, int second) {
    try {
      function.invoke(first, second);
    } catch (RuntimeException | Error unchecked) {
      throw unchecked;
    } catch (Throwable impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
