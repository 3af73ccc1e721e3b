package io.cusinart.kvs;

import static java.util.Objects.requireNonNull;

import com.typesafe.config.Config;
import io.cusinart.core.settings.HostName;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.sharding.ShardSettings;
import java.time.Duration;

/**
 * The settings of a key-value store, {@code cusinart.kvs} in {@code reference.conf}. Immutable.
 *
 * @param access the port for clients
 * @param placement shards and copies
 * @param limits limits of keys and values
 * @param connections limits of the connections
 * @param patience time that a request waits for a shard without a leader
 */
public record KvsSettings(
    Access access, Placement placement, Limits limits, Connections connections, Duration patience) {

  private static final String ROOT = "cusinart.kvs";
  private static final long MIN_MEMORY_BYTES = 1L << 20;
  private static final long MAX_MEMORY_BYTES = 1L << 40;
  private static final long MIN_RESERVE_BYTES = 32L << 20;
  private static final long MAX_RESERVE_BYTES = 1L << 50;

  /**
   * The port for clients.
   *
   * @param host the address to listen on
   * @param port 0 selects a free one
   * @param password the password that clients must send; empty for none
   */
  public record Access(String host, int port, boolean tls, String password) {

    /** Normalizes the host, and checks the port. */
    public Access {
      host = HostName.normalize(host);
      requireNonNull(password, "password");
      checkRange("port", port, 0, 65_535);
    }

    /** Hides the password. */
    @Override
    public String toString() {
      return "Access[" + host + ":" + port + ", tls=" + tls + "]";
    }
  }

  /**
   * Shards and copies.
   *
   * @param shards number of shards of a new store
   * @param replicas copies of each key
   * @param replaceAfter time after which the replicas of a dead node are made anew on others
   */
  public record Placement(int shards, int replicas, Duration replaceAfter) {

    /** Checks all ranges. */
    public Placement {
      checkRange("shards", shards, 1, 1_024);
      checkRange("replicas", replicas, 1, 7);
      checkRange("replace-after", replaceAfter, Duration.ofDays(1));
    }

    /** Creates a placement that replaces dead nodes after the usual time. */
    public Placement(int shards, int replicas) {
      this(shards, replicas, ShardSettings.DEFAULT.replaceAfter());
    }
  }

  /**
   * Limits of keys and values.
   *
   * @param keyBytes length of a key
   * @param valueBytes length of a value
   * @param memoryBytes memory for all of them; 0 is a share of the heap
   */
  public record Limits(int keyBytes, int valueBytes, long memoryBytes) {

    /** Checks all ranges. */
    public Limits {
      checkRange("max-key", keyBytes, 1, 64 << 10);
      checkRange("max-value", valueBytes, 1, 4 << 20);
      if (memoryBytes != 0 && (memoryBytes < MIN_MEMORY_BYTES || memoryBytes > MAX_MEMORY_BYTES)) {
        throw new IllegalArgumentException(
            "%s.max-memory must be 0 or %s to %s but is %s"
                .formatted(ROOT, MIN_MEMORY_BYTES, MAX_MEMORY_BYTES, memoryBytes));
      }
    }
  }

  /**
   * Limits of the connections.
   *
   * @param most open connections
   * @param stallTimeout time after which a client is disconnected that owes something
   */
  public record Connections(int most, Duration stallTimeout) {

    /** Checks all ranges. */
    public Connections {
      checkRange("max-connections", most, 1, 1_000_000);
      checkRange("stall-timeout", stallTimeout, Duration.ofDays(1));
    }
  }

  /** Checks the patience. */
  public KvsSettings {
    requireNonNull(access, "access");
    requireNonNull(placement, "placement");
    requireNonNull(limits, "limits");
    requireNonNull(connections, "connections");
    checkRange("patience", patience, Duration.ofHours(1));
  }

  private static void checkRange(String key, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "%s.%s must be %s to %s but is %s".formatted(ROOT, key, min, max, value));
    }
  }

  private static void checkRange(String key, Duration value, Duration max) {
    if (!value.isPositive() || value.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "%s.%s must be above zero and at most %s but is %s".formatted(ROOT, key, max, value));
    }
  }

  /**
   * The reserve belongs to the node's disk, so the shards read it from the node's configuration.
   */
  private static void checkReserve(Config kvs) {
    long bytes = kvs.hasPath("min-free-space") ? kvs.getBytes("min-free-space") : 0;
    if (bytes != 0 && (bytes < MIN_RESERVE_BYTES || bytes > MAX_RESERVE_BYTES)) {
      throw new IllegalArgumentException(
          "%s.min-free-space must be 0 or %s to %s but is %s"
              .formatted(ROOT, MIN_RESERVE_BYTES, MAX_RESERVE_BYTES, bytes));
    }
  }

  /** Returns the settings that the configuration of this JVM contains. */
  public static KvsSettings defaults() {
    return from(ReferenceConf.load("cusinart"));
  }

  /** Reads the settings from a configuration. */
  public static KvsSettings from(Config config) {
    Config kvs = config.getConfig(ROOT);
    checkReserve(kvs);
    return new KvsSettings(
        new Access(
            kvs.getString("host"),
            kvs.getInt("port"),
            kvs.getBoolean("tls"),
            kvs.getString("password")),
        new Placement(
            kvs.getInt("shards"),
            kvs.getInt("replicas"),
            kvs.hasPath("replace-after")
                ? kvs.getDuration("replace-after")
                : ShardSettings.DEFAULT.replaceAfter()),
        new Limits(
            (int) Math.min(Integer.MAX_VALUE, kvs.getBytes("max-key")),
            (int) Math.min(Integer.MAX_VALUE, kvs.getBytes("max-value")),
            kvs.getBytes("max-memory")),
        new Connections(kvs.getInt("max-connections"), kvs.getDuration("stall-timeout")),
        kvs.getDuration("patience"));
  }

  /** Returns a copy with another port for clients; 0 selects a free one. */
  public KvsSettings withPort(int newPort) {
    return withAccess(new Access(access.host, newPort, access.tls, access.password));
  }

  /** Returns a copy with another way for clients to reach the store. */
  public KvsSettings withAccess(Access newAccess) {
    return new KvsSettings(newAccess, placement, limits, connections, patience);
  }

  /** Returns a copy with other shards and copies. */
  public KvsSettings withPlacement(Placement newPlacement) {
    return new KvsSettings(access, newPlacement, limits, connections, patience);
  }

  /** Returns a copy with other limits of keys and values. */
  public KvsSettings withLimits(Limits newLimits) {
    return new KvsSettings(access, placement, newLimits, connections, patience);
  }
}
