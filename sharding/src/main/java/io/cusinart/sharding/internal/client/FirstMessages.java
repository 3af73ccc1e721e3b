package io.cusinart.sharding.internal.client;

import io.cusinart.core.services.PeerId;
import io.cusinart.sharding.internal.protocol.ShardRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The votes and replies for peers to which no connection has been open yet. Thread-safe.
 *
 * <p>The first message to a peer opens the connection and is lost. Two followers exchange nothing
 * before an election, which would then take a further timeout for each direction. The latest such
 * message of each shard is therefore sent again when the connection is open; Raft tolerates
 * duplicates. Leaders repeat their own messages.
 */
final class FirstMessages {

  private final Set<PeerId> connected = ConcurrentHashMap.newKeySet();
  private final Map<PeerId, Map<Integer, ShardRequest.Raft>> waiting = new HashMap<>();

  /** Keeps a message that is about to be sent, if it may be lost. */
  void onSending(PeerId peer, ShardRequest.Raft message) {
    if (!message.isFromLeader() && !connected.contains(peer)) {
      keep(peer, message);
    }
  }

  private synchronized void keep(PeerId peer, ShardRequest.Raft message) {
    if (!connected.contains(peer)) {
      waiting.computeIfAbsent(peer, _ -> new TreeMap<>()).put(message.shard(), message);
    }
  }

  /** Returns the messages to send again to a peer, and forgets the peers that are no members. */
  synchronized List<ShardRequest.Raft> onConnected(PeerId peer, Predicate<PeerId> isMember) {
    connected.removeIf(isMember.negate());
    waiting.keySet().removeIf(isMember.negate());
    connected.add(peer);
    Map<Integer, ShardRequest.Raft> lost = waiting.remove(peer);
    return lost == null ? List.of() : List.copyOf(lost.values());
  }
}
