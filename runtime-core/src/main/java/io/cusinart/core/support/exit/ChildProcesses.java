package io.cusinart.core.support.exit;

import java.util.List;

/** Lists processes in a JVM that may have no free file descriptor. Stateless. */
public final class ChildProcesses {
  private ChildProcesses() {}

  /** Returns the descendants of a process; empty if the JDK cannot open {@code /proc}. */
  public static List<ProcessHandle> descendantsOf(ProcessHandle process) {
    try {
      return process.descendants().toList();
    } catch (RuntimeException _) { // The JDK throws this very class.
      return List.of();
    }
  }

  /** Returns all visible processes; empty if the JDK cannot open {@code /proc}. */
  public static List<ProcessHandle> listAll() {
    try {
      return ProcessHandle.allProcesses().toList();
    } catch (RuntimeException _) { // The JDK throws this very class.
      return List.of();
    }
  }
}
