/**
 * Effectively-once delivery. The submitter wraps a computation in a {@link
 * io.cusinart.core.internal.results.KeyedComputation}, which is delivered at least once and uses
 * the result store of its worker. Not part of the API.
 */
@NullMarked
package io.cusinart.core.internal.results;

import org.jspecify.annotations.NullMarked;
