package io.cusinart.core.internal.spawned;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The calls of actors that one node has made, and that are queued or running. Immutable. */
public record UnansweredCalls(String node, List<Group> groups) {

  /** The name of the protocol between nodes, and of the service whose verb is {@code list}. */
  public static final String SERVICE = "cusinart-actor-calls";

  private static final int MAX_GROUPS = 1_000;

  /**
   * The calls of the actors of one type on one worker.
   *
   * @param type as in {@link ActorCensus.Group}
   */
  public record Group(String worker, String type, long calls) {
    private Group plus(Group other) {
      return new Group(worker, type, calls + other.calls);
    }
  }

  /** Copies the list. */
  public UnansweredCalls {
    groups = List.copyOf(groups);
  }

  /** Adds up the calls of single actors, and keeps the largest groups. */
  public static UnansweredCalls sum(String node, Stream<Group> actors) {
    return new UnansweredCalls(
        node,
        actors
            .filter(each -> each.calls() > 0)
            .collect(
                Collectors.toMap(
                    each -> List.of(each.worker(), each.type()), each -> each, Group::plus))
            .values()
            .stream()
            .sorted(Comparator.comparingLong(Group::calls).reversed())
            .limit(MAX_GROUPS)
            .toList());
  }
}
