package io.cusinart.sharding;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;

/**
 * The map from keys to shards, and from shards to the nodes that own them. Immutable.
 *
 * <p>A key belongs to a shard for ever, since the number of shards is fixed. The owners of a shard
 * follow from the nodes by weighted rendezvous hashing (Schindelhauer and Schomaker, "Weighted
 * Distributed Hash Tables", 2005): one node more or less moves about its share of the shards, and
 * no others.
 *
 * @param shards number of shards
 * @param replicas number of owners of each shard, if there are as many nodes
 */
public record HashSpace(int shards, int replicas) {

  /** Number of shards unless a caller names another. */
  public static final int DEFAULT_SHARDS = 12;

  /** Number of owners of a shard unless a caller names another. */
  public static final int DEFAULT_REPLICAS = 3;

  private static final int MAX_SHARDS = 16_384;
  private static final int MAX_REPLICAS = 7;

  /** Offset basis and prime of the 64-bit hash function FNV-1a. */
  private static final long FNV_BASIS = 0xCBF2_9CE4_8422_2325L;

  private static final long FNV_PRIME = 0x100_0000_01B3L;

  /** Bits of a {@code double}'s mantissa. */
  private static final int MANTISSA_BITS = 53;

  /**
   * A node that can own shards.
   *
   * @param id number that stays with the node's disk
   * @param weight its share of the shards in relation to other nodes, above 0
   * @param label the place that it shares with others, such as a rack; empty if unknown
   */
  public record Node(long id, double weight, String label) {

    /** Checks the weight. */
    public Node {
      if (!(weight > 0) || Double.isInfinite(weight)) {
        throw new IllegalArgumentException("weight must be above 0 but is " + weight);
      }
    }
  }

  private record Candidate(Node node, double score) {}

  /** Checks the numbers. */
  public HashSpace {
    if (shards < 1 || shards > MAX_SHARDS) {
      throw new IllegalArgumentException(
          "shards must be 1 to %d but is %d".formatted(MAX_SHARDS, shards));
    }
    if (replicas < 1 || replicas > MAX_REPLICAS) {
      throw new IllegalArgumentException(
          "replicas must be 1 to %d but is %d".formatted(MAX_REPLICAS, replicas));
    }
  }

  /**
   * Returns the shard of a key. If the key has a part in braces, only that part counts, as in Redis
   * Cluster: {@code {user:7}:name} and {@code {user:7}:mail} are in one shard.
   */
  public int shardOf(byte[] key) {
    int open = indexOf(key, '{', 0);
    int close = open < 0 ? -1 : indexOf(key, '}', open + 1);
    long hash = close > open + 1 ? hash(key, open + 1, close) : hash(key, 0, key.length);
    return (int) Long.remainderUnsigned(hash, shards);
  }

  private static int indexOf(byte[] key, char wanted, int from) {
    for (int i = from; i < key.length; i++) {
      if (key[i] == wanted) {
        return i;
      }
    }
    return -1;
  }

  /** Hashes bytes by FNV-1a, and mixes the result as MurmurHash3 does at its end. */
  private static long hash(byte[] bytes, int from, int end) {
    long hash = FNV_BASIS;
    for (int i = from; i < end; i++) {
      hash = (hash ^ (bytes[i] & 0xFF)) * FNV_PRIME;
    }
    return mix(hash);
  }

  /** Mixes the bits of a number, so that similar ones differ everywhere. */
  public static long mix(long value) {
    long mixed = (value ^ value >>> 33) * 0xFF51_AFD7_ED55_8CCDL;
    mixed = (mixed ^ mixed >>> 33) * 0xC4CE_B9FE_1A85_EC53L;
    return mixed ^ mixed >>> 33;
  }

  /**
   * Returns the owners of a shard, the one with the best score first. They have different labels as
   * far as possible.
   */
  public List<Node> ownersOf(int shard, List<Node> nodes) {
    List<Node> ranked =
        nodes.stream()
            .map(node -> new Candidate(node, score(shard, node)))
            .sorted(
                Comparator.comparingDouble(Candidate::score)
                    .reversed()
                    .thenComparingLong(each -> each.node.id()))
            .map(Candidate::node)
            .toList();
    var owners = new ArrayList<Node>();
    var labels = new HashSet<String>();
    for (Node each : ranked) {
      if (owners.size() < replicas && (each.label().isEmpty() || labels.add(each.label()))) {
        owners.add(each);
      }
    }
    for (Node each : ranked) {
      if (owners.size() < replicas && !owners.contains(each)) {
        owners.add(each);
      }
    }
    return List.copyOf(owners);
  }

  /**
   * Returns the preferred leader of each shard; nothing without nodes. It is the first owner that
   * does not lead its share of the shards yet (Mirrokni, Thorup and Zadimoghaddam, "Consistent
   * Hashing with Bounded Loads", 2018): hashing alone spreads a few shards unevenly.
   */
  public List<Node> leadersOf(List<Node> nodes) {
    double totalWeight = nodes.stream().mapToDouble(Node::weight).sorted().sum();
    var counts = new HashMap<Node, Integer>();
    Comparator<Node> byLoad =
        Comparator.comparingDouble(each -> counts.getOrDefault(each, 0) / each.weight());
    var leaders = new ArrayList<Node>();
    for (int shard = 0; shard < shards && !nodes.isEmpty(); shard++) {
      List<Node> owners = ownersOf(shard, nodes);
      Node leader =
          owners.stream()
              .filter(each -> counts.getOrDefault(each, 0) * totalWeight < shards * each.weight())
              .findFirst()
              .orElseGet(() -> Collections.min(owners, byLoad));
      counts.merge(leader, 1, Integer::sum);
      leaders.add(leader);
    }
    return List.copyOf(leaders);
  }

  /** Draws the node's score for a shard; the larger the weight, the larger the scores. */
  private static double score(int shard, Node node) {
    long hash = mix(node.id() ^ mix(shard + FNV_BASIS));
    double uniform = ((hash >>> (Long.SIZE - MANTISSA_BITS)) + 0.5) / (1L << MANTISSA_BITS);
    return -node.weight() / StrictMath.log(uniform); // The same on all platforms.
  }
}
