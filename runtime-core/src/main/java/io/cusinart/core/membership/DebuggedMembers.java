package io.cusinart.core.membership;

import java.util.Optional;
import java.util.Set;

/**
 * The nodes of {@code cusinart up --debug}. A debugger may suspend them for any time, so they are
 * not removed for being unreachable, and keep their tasks, while their process exists. They
 * announce its id as a role, which works because all members of such a cluster run on one machine.
 */
public final class DebuggedMembers {
  /** The system property that marks a node's process. */
  public static final String PROPERTY = "cusinart-command.debugged";

  private static final String ROLE = "cusinart-debugged-";

  private DebuggedMembers() {}

  /** Returns the role of this process, if it is marked. */
  static Optional<String> ownRole() {
    return Optional.of(ROLE + ProcessHandle.current().pid())
        .filter(_ -> Boolean.getBoolean(PROPERTY));
  }

  /** Tests if a member with these roles may be suspended by a debugger. */
  static boolean mayBeSuspended(Set<String> roles) {
    return roles.stream()
        .filter(role -> role.startsWith(ROLE) && role.matches(ROLE + "[0-9]{1,18}"))
        .anyMatch(
            role -> ProcessHandle.of(Long.parseLong(role.substring(ROLE.length()))).isPresent());
  }
}
