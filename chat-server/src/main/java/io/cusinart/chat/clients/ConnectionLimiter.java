package io.cusinart.chat.clients;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/** Limits the number of open connections from one address. Thread-safe. */
final class ConnectionLimiter {

  private final int maxPerAddress;
  private final Map<InetAddress, Integer> countByAddress = new HashMap<>();

  ConnectionLimiter(int maxPerAddress) {
    this.maxPerAddress = maxPerAddress;
  }

  /** Counts a new connection, or returns false if its address has too many. */
  synchronized boolean addConnection(InetAddress address) {
    if (countByAddress.getOrDefault(address, 0) >= maxPerAddress) {
      return false;
    }
    countByAddress.merge(address, 1, Integer::sum);
    return true;
  }

  /** Removes a connection that was counted and is now closed. */
  synchronized void removeConnection(InetAddress address) {
    countByAddress.computeIfPresent(address, (_, open) -> open == 1 ? null : open - 1);
  }
}
