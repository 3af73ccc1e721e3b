package io.cusinart.files.internal.chunks;

import io.cusinart.files.internal.directory.ChunkId;
import io.cusinart.files.internal.directory.ChunkLocation;
import io.cusinart.sharding.HashSpace;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;

/**
 * Chooses the holders of a chunk by weighted rendezvous hashing (Schindelhauer and Schomaker,
 * "Weighted Distributed Hash Tables", 2005), in different zones as far as possible. Pure.
 */
public final class ChunkPlacement {

  /** The number of copies that a write needs in a store of several nodes. */
  static final int MIN_COPIES = 2;

  private ChunkPlacement() {}

  /** Returns the holders of a new chunk: the writer if it can be one, and others by free space. */
  public static List<StorageNode> forWrite(ChunkId id, List<StorageNode> nodes, String writer) {
    List<StorageNode> ranked =
        nodes.stream()
            .filter(StorageNode::acceptsCopies)
            .sorted(
                Comparator.comparing((StorageNode each) -> !each.name().equals(writer))
                    .thenComparingDouble(
                        each -> distance(id, each.name()) / (double) each.report().freeBytes()))
            .toList();
    var holders = new ArrayList<>(spread(ranked, List.of(), ChunkLocation.COPIES));
    // A report may be outdated, so it is never the only reason why a write fails.
    nodes.stream()
        .filter(each -> each.isCandidate() && each.report().hasDiskFault())
        .limit(holders.size() < MIN_COPIES ? ChunkLocation.COPIES - holders.size() : 0)
        .forEach(holders::add);
    return holders;
  }

  /**
   * Returns the nodes that are to fetch further copies. Free space has no weight here, since all
   * nodes must find the same answer.
   */
  public static List<StorageNode> forRepair(
      ChunkLocation chunk, List<StorageNode> nodes, int count) {
    List<StorageNode> ranked =
        nodes.stream()
            .filter(each -> each.acceptsCopies() && !chunk.holders().contains(each.name()))
            .sorted(Comparator.comparingDouble(each -> distance(chunk.id(), each.name())))
            .toList();
    List<String> zones =
        nodes.stream()
            .filter(each -> chunk.holders().contains(each.name()) && !each.report().leaving())
            .map(StorageNode::zone)
            .toList();
    return spread(ranked, zones, count);
  }

  /** Returns the holders that keep a chunk that has too many. */
  public static List<StorageNode> toKeep(ChunkId id, List<StorageNode> holders) {
    List<StorageNode> ranked =
        holders.stream()
            .sorted(Comparator.comparingDouble(each -> distance(id, each.name())))
            .toList();
    return spread(ranked, List.of(), ChunkLocation.COPIES);
  }

  private static List<StorageNode> spread(List<StorageNode> ranked, List<String> used, int count) {
    var zones = new HashSet<>(used);
    var chosen = new LinkedHashSet<StorageNode>();
    for (StorageNode each : ranked) {
      if (each.zone().isEmpty() || zones.add(each.zone())) {
        chosen.add(each);
      }
    }
    chosen.addAll(ranked);
    return chosen.stream().limit(Math.max(0, count)).toList();
  }

  /** Returns an exponentially distributed number that depends on the chunk and the node only. */
  private static double distance(ChunkId id, String node) {
    long hash = HashSpace.mix(id.hash() ^ HashSpace.mix(node.hashCode()));
    return -StrictMath.log(((double) (hash >>> 12) + 0.5) / (1L << 52));
  }
}
