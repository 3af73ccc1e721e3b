package io.cusinart.core.node.programs;

import io.cusinart.core.services.MembershipView;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/** The names of the programs that were last seen or asked for, ended or not. Thread-safe. */
final class ProgramNames {
  private static final int MAX_NAMES = 10_000;

  private final SequencedMap<Long, String> names = new LinkedHashMap<>(16, 0.75f, true);

  synchronized void onMembership(MembershipView view) {
    view.nodes().forEach(node -> names.put(node.incarnation(), node.id().value()));
    while (names.size() > MAX_NAMES) {
      names.pollFirstEntry();
    }
  }

  synchronized String nameOf(long program) {
    return names.getOrDefault(program, Long.toHexString(program));
  }
}
