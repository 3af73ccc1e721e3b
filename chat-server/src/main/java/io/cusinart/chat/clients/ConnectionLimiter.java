package io.cusinart.chat.clients;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Limits the number of open connections, in total and from one address. Thread-safe. */
final class ConnectionLimiter {

  private int max;
  private final int maxPerAddress;
  private final Map<InetAddress, Integer> countByAddress = new HashMap<>();
  private int count;

  ConnectionLimiter(int max, int maxPerAddress) {
    this.max = max;
    this.maxPerAddress = maxPerAddress;
  }

  synchronized void setMax(int newMax) {
    max = newMax;
  }

  /** Counts a new connection and returns empty, or returns why it is refused. */
  synchronized Optional<String> addConnection(InetAddress address) {
    if (count >= max) {
      return Optional.of(
          String.format(Locale.ROOT, "*** this server is full (%d connections), try another", max));
    }
    if (countByAddress.getOrDefault(address, 0) >= maxPerAddress) {
      return Optional.of(
          String.format(
              Locale.ROOT,
              "*** %d connections from your address are open, close one first",
              maxPerAddress));
    }
    count++;
    countByAddress.merge(address, 1, Integer::sum);
    return Optional.empty();
  }

  /** Removes a connection that was counted and is now closed. */
  synchronized void removeConnection(InetAddress address) {
    count--;
    countByAddress.computeIfPresent(address, (_, open) -> open == 1 ? null : open - 1);
  }
}
