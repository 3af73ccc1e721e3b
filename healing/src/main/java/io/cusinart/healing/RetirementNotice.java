package io.cusinart.healing;

import io.cusinart.core.health.HealthReports;
import io.cusinart.core.services.HealthIssue;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The warning by which submitters prefer other workers, so that the long tasks of this one come to
 * an end. It is a lease, which ends unless the reconciler renews it. Thread-safe.
 */
final class RetirementNotice {

  private static final HealthIssue WARNING =
      HealthIssue.warns(
          HealthReports.RETIRING_CHECK,
          "the node is removed when its long tasks have ended, and gets only tasks that no other may run");

  private final LongSupplier nanos;
  private volatile long expiryNanos;

  RetirementNotice(LongSupplier nanos) {
    this.nanos = nanos;
    this.expiryNanos = nanos.getAsLong();
  }

  void renew(long millis) {
    expiryNanos = nanos.getAsLong() + TimeUnit.MILLISECONDS.toNanos(millis);
  }

  Optional<HealthIssue> findIssue() {
    return Optional.of(WARNING).filter(_ -> nanos.getAsLong() - expiryNanos < 0);
  }
}
