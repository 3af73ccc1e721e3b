package io.cusinart.api;

import java.util.List;
import java.util.Optional;

/** The nodes on which a task may run. Immutable. */
public sealed interface Target {

  /** Any worker node. */
  record Anywhere() implements Target {}

  /** The node with this name. */
  record Node(NodeId id) implements Target {}

  /** Any worker with this label. */
  record Label(String label) implements Target {}

  /**
   * The node that owns a key of a sharded structure. {@link KeyOwners} are asked for it before each
   * attempt; a node that has none rejects this target on submission.
   */
  record OwnerOf(String key) implements Target {

    /**
     * Encloses a service's name at the start of the key. A noncharacter, which no text contains.
     */
    private static final char MARK = '\uFFFF';

    /** Returns the service that was passed to {@link Target#ownerOf(String, String)}, if any. */
    public Optional<String> service() {
      int end = endOfService();
      return end < 0 ? Optional.empty() : Optional.of(key.substring(1, end));
    }

    /** Returns the key without the name of the service, which {@link #key} includes. */
    public String keyInService() {
      return key.substring(endOfService() + 1);
    }

    private int endOfService() {
      return key.indexOf(MARK) == 0 ? key.indexOf(MARK, 1) : -1;
    }
  }

  /** Returns a target that matches any worker node. */
  static Target anywhere() {
    return new Anywhere();
  }

  /** Returns a target for the node with this name. */
  static Target node(String name) {
    return new Node(new NodeId(name));
  }

  /** Returns a target for this node. */
  static Target node(NodeId id) {
    return new Node(id);
  }

  /** Returns a target that matches any worker with this label. */
  static Target label(String label) {
    return new Label(label);
  }

  /**
   * Returns a target for the node that owns {@code key}. On a node that has opened entities or
   * other shards, this is the leader of the key's shard; other nodes need {@link KeyOwners}. The
   * keys of the service {@code kvs} need {@link #ownerOf(String, String)}.
   */
  static Target ownerOf(String key) {
    return new OwnerOf(key);
  }

  /**
   * Returns a target for the node that owns {@code key} in a service, such as {@code kvs}, {@code
   * entities}, or the name of an application's shards.
   */
  static Target ownerOf(String service, String key) {
    return new OwnerOf(OwnerOf.MARK + service + OwnerOf.MARK + key);
  }

  /**
   * An input that stands for data on certain nodes. Its task runs on one of them if possible, and
   * on another node if that would otherwise be idle. Unlike a target, it restricts nothing.
   */
  interface Located {

    /** Returns the nodes that have the data; empty if they are unknown. */
    List<NodeId> holders();

    /** Returns the size of the data, which is the task's input size unless it declares another. */
    long bytes();
  }
}
