package io.cusinart.dashboard.internal;

import io.cusinart.core.events.Event;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The reply to {@code /api/overview}, apart from the failures. Immutable. All times except those of
 * events are milliseconds on the dashboard's clock.
 *
 * @param topics the latest reply for each part of the page, such as jobs, actors or shards
 */
record Overview(
    long now, Cluster cluster, List<Lane.View> lanes, Changes changes, Map<String, Topic> topics) {

  /**
   * The additions to the histories since the request's cursor.
   *
   * @param cursor the position to pass in the next request
   * @param reset whether the histories start over, because the request had no valid cursor
   * @param bars the attempts that have ended
   * @param events all of the latest events; null if they have not changed
   */
  record Changes(
      String cursor,
      boolean reset,
      List<Bar> bars,
      List<Sample> samples,
      @Nullable List<Event> events) {}

  /**
   * The members as one node sees them.
   *
   * @param updated the time of that node's latest reply; 0 if no node has replied yet
   * @param problem the reason why the latest attempt to update has failed, or empty
   */
  record Cluster(
      String name,
      String seenBy,
      int expectedWorkers,
      long updated,
      String problem,
      List<NodeRow> nodes) {}

  /** The tasks per second and the CPU load of the workers for which they are known. */
  record Sample(long time, Map<String, Double> perSecond, Map<String, Double> cpu) {}

  /**
   * The result of the latest query for one part of the page.
   *
   * @param data as the command line gets it; null if the query has failed or no node has the
   *     service
   * @param problem the reason why the data is missing or incomplete, or empty
   */
  record Topic(long updated, @Nullable Object data, String problem) {}
}
