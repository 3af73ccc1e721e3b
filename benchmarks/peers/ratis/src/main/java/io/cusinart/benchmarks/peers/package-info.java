/** Apache Ratis, to be measured beside. */
@NullMarked
package io.cusinart.benchmarks.peers;

import org.jspecify.annotations.NullMarked;
