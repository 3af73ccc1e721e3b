/** Messages between two JVMs, with peer actors and with Pekko's typed remote actors. */
@NullMarked
package io.cusinart.benchmarks.actors;

import org.jspecify.annotations.NullMarked;
