package io.cusinart.core.submission;

import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.submission.task.Attempt;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Asks nodes for the status of the attempts that were sent to them. Not thread-safe.
 *
 * <p>A request or reply can be lost without the death of a node: a connection breaks, or a queue
 * overflows. An attempt is treated as lost if its node does not have it and has not sent its
 * result.
 */
final class LostAttemptProbe {

  /**
   * Maximum number of attempts in a query, which keeps it well below Artery's maximum frame size of
   * 256 KiB.
   */
  private static final int KEYS_PER_INQUIRY = 500;

  private final Map<Long, List<AttemptKey>> byIncarnation = new HashMap<>();

  /** The attempts whose tasks would end as unknown if they were taken for lost. */
  private final Set<AttemptKey> unrepeatable = new HashSet<>();

  /** Adds the outstanding attempts of a task. */
  void add(PendingTask entry) {
    synchronized (entry) {
      for (Attempt attempt : entry.machine.outstanding()) {
        var key = new AttemptKey(entry.id, attempt.number(), attempt.incarnation());
        byIncarnation.computeIfAbsent(attempt.incarnation(), _ -> new ArrayList<>()).add(key);
        if (!entry.machine.movesFrom(attempt.incarnation())) {
          unrepeatable.add(key);
        }
      }
    }
  }

  /** Sends the queries to all nodes. */
  void send(Routes routes) {
    byIncarnation.keySet().forEach(incarnation -> send(routes, incarnation));
  }

  /** Sends the queries to one node. */
  void send(Routes routes, long incarnation) {
    routes
        .to(incarnation)
        .ifPresent(route -> {
          var keys = new ArrayList<>(byIncarnation.getOrDefault(incarnation, List.of()));
          if (route.overtakesChannel()) {
            keys.removeAll(unrepeatable);
          }
          for (int from = 0; from < keys.size(); from += KEYS_PER_INQUIRY) {
            int to = Math.min(from + KEYS_PER_INQUIRY, keys.size());
            route.send(new Request.StatusQuery(keys.subList(from, to)));
          }
        });
  }
}
