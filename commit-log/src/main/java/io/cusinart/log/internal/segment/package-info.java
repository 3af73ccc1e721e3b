/** The files of a log: segments, each with a store of batches and an index. */
@NullMarked
package io.cusinart.log.internal.segment;

import org.jspecify.annotations.NullMarked;
