package io.cusinart.healing;

import io.cusinart.core.events.EventDetails;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.healing.internal.WorkerCondition;
import io.cusinart.healing.plan.WorkerReport;
import java.util.List;
import java.util.Objects;

/** A request in the protocol {@code healing}. The reply is a {@link WorkerReport} unless stated. */
sealed interface HealingRequest {

  PeerProtocol<HealingRequest, Record> PROTOCOL =
      PeerProtocol.of(
          "healing",
          RecordCodec.of(
              Report.class,
              Explain.class,
              Announce.class,
              Redirect.class,
              Replicate.class,
              Resize.class,
              Exit.class,
              HandOver.class,
              CountLongTasks.class),
          RecordCodec.of(
              WorkerReport.class, HealingStatus.class, LongTasks.class, DetailedReport.class));

  /**
   * Asks for the worker's state.
   *
   * @param detailed asks for a {@link DetailedReport}
   * @param forgotten the removed workers whose names now stand for nodes that have never joined
   */
  record Report(boolean detailed, List<PeerId> forgotten) implements HealingRequest {

    /** Copies the list, which is empty if the sender has left it out. */
    public Report {
      forgotten = List.copyOf(Objects.requireNonNullElse(forgotten, List.of()));
    }
  }

  /**
   * A worker's report together with its condition.
   *
   * @param blockingShare the share of the worker that its blocking tasks need
   * @param joined the workers that have joined, if some are missing and the sender knows them
   */
  record DetailedReport(
      WorkerReport report, WorkerCondition condition, double blockingShare, List<String> joined) {

    /** Copies the list. */
    public DetailedReport {
      joined = List.copyOf(joined);
    }
  }

  /** Asks the leader for its {@link HealingStatus}. */
  record Explain() implements HealingRequest {}

  /** Adds an event to the worker's log. Sent as a message without a reply. */
  record Announce(EventDetails event) implements HealingRequest {}

  /** Makes the worker reject tasks, if it is still sick. */
  record Redirect() implements HealingRequest {}

  /** Makes the worker start a round of replication. */
  record Replicate(long round, boolean shrinking) implements HealingRequest {}

  /** Sets the worker's cluster size, if it is still the expected one. */
  record Resize(int expected, int size) implements HealingRequest {}

  /** Makes the worker leave and end, so that its platform restarts it. */
  record Exit() implements HealingRequest {}

  /**
   * Makes the worker hand over its data before its removal. In the reply, {@code
   * replicationPending} is the reason why it must not stop yet.
   */
  record HandOver() implements HealingRequest {}

  /**
   * Asks the worker for its {@link LongTasks}.
   *
   * @param retireMillis the time for which it shows the {@link RetirementNotice} if it runs tasks
   */
  record CountLongTasks(long retireMillis) implements HealingRequest {}

  /** The number of running tasks that a worker would probably have to cancel if it stopped. */
  record LongTasks(int count) {}
}
