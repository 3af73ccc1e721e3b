package io.cusinart.core.submission.faults;

import java.util.List;

/**
 * The failures of tasks on one worker, as {@code status} and the dashboard show them. Immutable.
 *
 * @param failed the tasks that have failed on the worker's current incarnation
 * @param avoided the current reports of submitters
 */
public record WorkerFailures(String node, long failed, List<AvoidanceReason> avoided) {

  /** The name of the protocol between nodes, and of the service whose verb is {@code list}. */
  public static final String SERVICE = "cusinart-failures";

  /** Copies the list. */
  public WorkerFailures {
    avoided = List.copyOf(avoided);
  }
}
