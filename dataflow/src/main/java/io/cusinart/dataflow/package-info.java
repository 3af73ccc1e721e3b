/** Partitioned collections whose elements stay on the workers of a cluster. */
@NullMarked
package io.cusinart.dataflow;

import org.jspecify.annotations.NullMarked;
