/** The pure parts of the comparison with the scale. */
@NullMarked
package io.cusinart.benchmarks.scale;

import org.jspecify.annotations.NullMarked;
