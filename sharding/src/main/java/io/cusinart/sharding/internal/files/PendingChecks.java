package io.cusinart.sharding.internal.files;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The files that a replica has yet to check before other members are removed, with one check for
 * each such member. A check is dropped when nobody asks for it any more, so that a later removal
 * does not rely on an old result. Thread-safe.
 */
final class PendingChecks {

  private static final long LEASE_NANOS = Duration.ofSeconds(10).toNanos();

  private record Check(NavigableSet<String> unchecked, long askedNanos) {}

  private final Map<Long, Check> byLeavingMember = new HashMap<>();

  /** Starts or continues a check, and returns the number of files that it has not reached. */
  synchronized int renew(long leaving, Supplier<List<String>> files, long nowNanos) {
    dropExpired(nowNanos);
    Check running = byLeavingMember.get(leaving);
    NavigableSet<String> unchecked =
        running == null ? new TreeSet<>(files.get()) : running.unchecked();
    byLeavingMember.put(leaving, new Check(unchecked, nowNanos));
    return unchecked.size();
  }

  synchronized Optional<String> nextFile(long nowNanos) {
    dropExpired(nowNanos);
    return byLeavingMember.values().stream().flatMap(each -> each.unchecked().stream()).findFirst();
  }

  synchronized void onChecked(String file) {
    byLeavingMember.values().forEach(each -> each.unchecked().remove(file));
  }

  private void dropExpired(long nowNanos) {
    byLeavingMember.values().removeIf(each -> nowNanos - each.askedNanos() > LEASE_NANOS);
  }
}
