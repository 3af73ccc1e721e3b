package io.cusinart.log;

import io.cusinart.log.internal.proto.StateProto.Configure;
import io.cusinart.log.internal.proto.StateProto.LogStatus;
import java.time.Duration;

/**
 * The state of a log at one moment. Immutable.
 *
 * @param first the offset of its oldest record; {@code next} if it has none
 * @param next the offset that its next record gets
 * @param bytes the size of its records on the disk of each replica
 */
public record LogDescription(String name, long first, long next, long bytes, Retention retention) {

  static LogDescription of(LogStatus status) {
    Configure settings = status.getSettings();
    return new LogDescription(
        status.getName(),
        status.getFirst(),
        status.getNext(),
        status.getSizeBytes(),
        new Retention(settings.getRetainBytes(), Duration.ofMillis(settings.getRetainMillis())));
  }
}
