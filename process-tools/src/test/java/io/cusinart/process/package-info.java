/** Tests of process control with real child JVMs. */
@NullMarked
package io.cusinart.process;

import org.jspecify.annotations.NullMarked;
