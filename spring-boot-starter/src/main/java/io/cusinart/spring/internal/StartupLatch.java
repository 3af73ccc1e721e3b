package io.cusinart.spring.internal;

import io.cusinart.core.membership.seeds.SharedOutage;
import io.cusinart.core.services.HealthIssue;
import java.util.List;

/**
 * Selects the health issues that keep a new node from taking requests. Later faults do not count,
 * and neither does the outage of a store, because the loss of one machine can cause them on all
 * replicas at once. Thread-safe.
 */
final class StartupLatch {

  private volatile boolean started;

  /** Returns the issues that delay the start. Once there have been none, there are none again. */
  List<HealthIssue> selectDelays(List<HealthIssue> all) {
    List<HealthIssue> delays =
        all.stream().filter(each -> each.blocking() && !SharedOutage.isMarked(each)).toList();
    if (delays.isEmpty()) {
      started = true;
    }
    return started ? List.of() : delays;
  }
}
