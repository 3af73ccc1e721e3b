package io.cusinart.core.submission.task;

import io.cusinart.api.NodeId;
import io.cusinart.api.Receipt;
import java.time.Duration;

/**
 * One attempt to run a task on one node, as the submitter knows it. Immutable.
 *
 * @param number number of the attempt, from 1
 * @param node the node
 * @param incarnation incarnation of the node
 * @param end how the attempt ended; {@code OPEN} until it has
 * @param queuedNanos time in the node's queue, 0 if unknown
 * @param ranNanos run time of the body, 0 if unknown
 */
public record Attempt(
    int number, NodeId node, long incarnation, Receipt.End end, long queuedNanos, long ranNanos) {

  static Attempt sent(int number, NodeId node, long incarnation) {
    return new Attempt(number, node, incarnation, Receipt.End.OPEN, 0, 0);
  }

  Attempt ended(Receipt.End how, long queued, long ran) {
    return new Attempt(number, node, incarnation, how, queued, ran);
  }

  /** Returns whether a reply may still arrive and would count. */
  boolean outstanding() {
    return end == Receipt.End.OPEN || end == Receipt.End.SUSPECTED;
  }

  Receipt.Attempt toReceipt() {
    return new Receipt.Attempt(
        number, node, incarnation, Duration.ofNanos(queuedNanos), Duration.ofNanos(ranNanos), end);
  }
}
