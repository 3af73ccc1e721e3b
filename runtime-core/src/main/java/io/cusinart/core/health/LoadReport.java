package io.cusinart.core.health;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.cusinart.core.serialization.WireMessage;
import org.jspecify.annotations.Nullable;

/**
 * A worker's load at one moment. Immutable.
 *
 * @param incarnation the reporting node
 * @param processors number of processors that tasks may use, within container limits
 * @param cpuLoad load of the machine or container, 0 to 1; negative if unknown
 * @param heapUsedBytes heap in use, without the young objects that are probably garbage
 * @param heapMaxBytes heap limit
 * @param queued tasks waiting in the worker pools; a batch counts as one
 * @param running tasks running in the worker pools; a batch counts as one
 * @param backlogNanos predicted cpu time of all queued and running tasks of the cpu pool
 * @param completed tasks that have run since the start, with any outcome
 * @param serviceNanos moving average of the run time of a task or batch; 0 before the first
 * @param stuck tasks that ignore their cancellation
 * @param self the node's own health report; null except in answers to a {@link HealthMonitor}
 */
public record LoadReport(
    long incarnation,
    int processors,
    double cpuLoad,
    long heapUsedBytes,
    long heapMaxBytes,
    int queued,
    int running,
    long backlogNanos,
    long completed,
    long serviceNanos,
    int stuck,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable HealthReport self)
    implements WireMessage {

  /** Returns a copy with this health report. */
  LoadReport with(@Nullable HealthReport newSelf) {
    return new LoadReport(
        incarnation,
        processors,
        cpuLoad,
        heapUsedBytes,
        heapMaxBytes,
        queued,
        running,
        backlogNanos,
        completed,
        serviceNanos,
        stuck,
        newSelf);
  }

  /** Returns the heap that is still available. */
  public long heapFreeBytes() {
    return Math.max(0, heapMaxBytes - heapUsedBytes);
  }
}
