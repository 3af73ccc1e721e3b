package io.cusinart.api;

/**
 * A computation with a name, which replaces the name of its class in the cost model and in reports.
 * Implement it if the instances of one class do different work, so that their run times are
 * predicted separately.
 */
public interface NamedComputation {

  /** Returns a short name that is equal for instances that do the same kind of work. */
  String computationName();
}
