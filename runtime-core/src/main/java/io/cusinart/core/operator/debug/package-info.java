/** The output of tasks, the recordings of failed tasks, and the stacks of running ones. */
@NullMarked
package io.cusinart.core.operator.debug;

import org.jspecify.annotations.NullMarked;
