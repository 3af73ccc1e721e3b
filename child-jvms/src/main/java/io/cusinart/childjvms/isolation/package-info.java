/** The child JVMs in which a worker runs isolated tasks: both the worker's side and the child's. */
@NullMarked
package io.cusinart.childjvms.isolation;

import org.jspecify.annotations.NullMarked;
