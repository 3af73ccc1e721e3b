/**
 * Values that are sent to each worker once: those of {@code ExecutionEngine.share}, and the large
 * computations of maps.
 *
 * <p>{@code SharedValues} keeps the encoded values that a node owns and serves them. {@code
 * ValueFetcher} reads a value, and {@code ValueCache} keeps it decoded. The owner sends a large
 * value once: its {@code RelayTree} names the worker from whose {@code RelayedCopies} each further
 * worker reads.
 */
@NullMarked
package io.cusinart.core.shared;

import org.jspecify.annotations.NullMarked;
