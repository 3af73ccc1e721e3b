/** Connects code shipping, task output and debugging to the tasks of a worker or a client. */
@NullMarked
package io.cusinart.core.node.programs;

import org.jspecify.annotations.NullMarked;
