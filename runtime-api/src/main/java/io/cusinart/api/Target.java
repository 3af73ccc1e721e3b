package io.cusinart.api;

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
  record OwnerOf(String key) implements Target {}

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
   * other shards, this is the leader of the key's shard; other nodes need {@link KeyOwners}.
   */
  static Target ownerOf(String key) {
    return new OwnerOf(key);
  }
}
