package io.cusinart.core.health;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Limits the number of workers that have been sent their first actor message and have not answered
 * yet. Workers are identified by their incarnations. Pure; not thread-safe.
 *
 * <p>The first message opens an Artery association, which costs both nodes far more CPU time than a
 * call. A starved node, whose calls are all late, would otherwise open one to every worker at once.
 */
final class FirstContacts {
  static final int MAX_PENDING = 4;

  private final Set<Long> answered = new HashSet<>();
  private final Set<Long> pending = new HashSet<>();
  private final SequencedSet<Long> waiting = new LinkedHashSet<>();

  /** Returns whether the worker may be sent a message now. If not, it waits for {@link #admit}. */
  boolean request(long worker) {
    if (answered.contains(worker) || pending.contains(worker)) {
      return true;
    }
    if (pending.size() < MAX_PENDING) {
      waiting.remove(worker);
      return pending.add(worker);
    }
    waiting.add(worker);
    return false;
  }

  void onMessageAnswered(long worker) {
    answered.add(worker);
    pending.remove(worker);
    waiting.remove(worker);
  }

  /** A worker that answers calls needs no message. */
  void onCallAnswered(long worker) {
    waiting.remove(worker);
  }

  /** Returns the waiting workers that may be sent a message now, oldest first. */
  List<Long> admit() {
    var admitted = new ArrayList<Long>();
    while (!waiting.isEmpty() && pending.size() < MAX_PENDING) {
      admitted.add(waiting.removeFirst());
      pending.add(admitted.getLast());
    }
    return admitted;
  }

  /** Forgets all other workers. */
  void retainAll(Set<Long> workers) {
    answered.retainAll(workers);
    pending.retainAll(workers);
    waiting.retainAll(workers);
  }
}
