package io.cusinart.core.serialization;

/** The codecs for the classes of one class loader. Thread-safe. */
public record TaskCodecs(UserObjectCodec values, StatelessComputations computations) {
  /** Creates the codecs with an empty cache of computations. */
  public TaskCodecs(UserObjectCodec values) {
    this(values, new StatelessComputations(values));
  }
}
