/**
 * Values that are sent to each worker once: those of {@code ExecutionEngine.share}, and the large
 * computations of maps.
 *
 * <p>{@code SharedValues} keeps the encoded values that a node owns and serves them. {@code
 * ValueFetcher} reads a value from its owner, and {@code ValueCache} keeps it decoded.
 */
@NullMarked
package io.cusinart.core.shared;

import org.jspecify.annotations.NullMarked;
