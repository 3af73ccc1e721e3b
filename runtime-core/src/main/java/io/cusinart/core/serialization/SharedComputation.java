package io.cusinart.core.serialization;

import io.cusinart.api.Shared;

/**
 * Stands for a large computation whose bytes each worker fetches once, and of which each task
 * decodes its own copy. Immutable.
 */
record SharedComputation(Shared<byte[]> encoded) {}
