/** The interface between a worker's pools and the child JVMs that the command gives it. */
@NullMarked
package io.cusinart.core.internal.isolation;

import org.jspecify.annotations.NullMarked;
