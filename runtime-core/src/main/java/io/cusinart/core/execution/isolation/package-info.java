/** The interface between a worker's pools and the child JVMs that the command gives it. */
@NullMarked
package io.cusinart.core.execution.isolation;

import org.jspecify.annotations.NullMarked;
