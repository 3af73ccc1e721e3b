/** Tests of process control with real child JVMs. */
@NullMarked
package io.cusinart.testkit.process;

import org.jspecify.annotations.NullMarked;
