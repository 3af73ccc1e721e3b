package io.cusinart.core.joining;

import io.cusinart.core.membership.seeds.SeedResolver;
import io.cusinart.core.settings.HostPort;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/** The addresses of a node's seeds, which change if a seed is a name. Thread-safe. */
final class SeedLookup {

  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(1);

  /**
   * The result of a lookup.
   *
   * @param addresses the addresses of all seeds, in the order of the seeds
   * @param names the seed that each address belongs to, if that seed may stand for several nodes
   */
  record SeedAddresses(List<HostPort> addresses, Map<HostPort, HostPort> names) {}

  private final List<HostPort> seeds;
  private final List<HostPort> sharedNames;
  private final AtomicBoolean refreshing = new AtomicBoolean();
  private volatile SeedAddresses latest;
  private volatile long refreshedNanos = System.nanoTime();

  /** Creates the lookup for the node at this address. Its own host name is shared with no node. */
  SeedLookup(List<String> seeds, HostPort own) {
    this.seeds = seeds.stream().map(HostPort::of).toList();
    this.sharedNames =
        this.seeds.stream().filter(each -> SeedResolver.isName(each) && !each.equals(own)).toList();
    this.latest = new SeedAddresses(this.seeds, Map.of());
  }

  /** Resolves the names. Blocks. */
  SeedAddresses resolve() {
    var addresses = new LinkedHashSet<HostPort>();
    var names = new HashMap<HostPort, HostPort>();
    for (HostPort seed : seeds) {
      if (sharedNames.contains(seed)) {
        List<HostPort> found = SeedResolver.addressesOf(seed);
        found.forEach(each -> names.putIfAbsent(each, seed));
        addresses.addAll(found);
      } else {
        addresses.add(seed);
      }
    }
    var result = new SeedAddresses(List.copyOf(addresses), Map.copyOf(names));
    latest = result;
    return result;
  }

  /** Returns the result of the last lookup. */
  SeedAddresses latest() {
    return latest;
  }

  /** Starts a lookup on another thread, unless one is running or has just ended. */
  void refreshIfDue(Runnable onChange) {
    if (sharedNames.isEmpty()
        || System.nanoTime() - refreshedNanos < REFRESH_INTERVAL.toNanos()
        || !refreshing.compareAndSet(false, true)) {
      return;
    }
    Thread.ofVirtual().name("cusinart-seeds").start(() -> refresh(onChange));
  }

  private void refresh(Runnable onChange) {
    try {
      Set<HostPort> before = Set.copyOf(latest.addresses());
      if (!before.equals(Set.copyOf(resolve().addresses()))) {
        onChange.run();
      }
    } finally {
      refreshedNanos = System.nanoTime();
      refreshing.set(false);
    }
  }
}
