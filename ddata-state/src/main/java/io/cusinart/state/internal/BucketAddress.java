package io.cusinart.state.internal;

/** One of the buckets that hold a name. Immutable. */
public interface BucketAddress {

  /** An address with any index, such as that of a part of a spread collection. */
  record Indexed(String name, boolean durable, int index) implements BucketAddress {}

  /** Returns the name. */
  String name();

  /** Returns true if the bucket is stored on disk. */
  boolean durable();

  /** Returns the index of the bucket among those of its durability. */
  int index();
}
