package io.cusinart.sharding.internal.directory;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * The address of a member without a disk, by which others can tell that its process has ended.
 * Immutable.
 *
 * @param address its node port, as {@code HOST:PORT}
 * @param seed a seed whose name has resolved to that address; null if none is known
 */
public record MemberLocation(String address, @Nullable String seed) {

  /** Checks the address. */
  public MemberLocation {
    requireNonNull(address, "address");
  }
}
