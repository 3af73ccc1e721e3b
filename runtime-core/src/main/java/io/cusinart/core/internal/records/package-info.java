/** A direct mapping for the frequent messages that the runtime's own services send. */
@NullMarked
package io.cusinart.core.internal.records;

import org.jspecify.annotations.NullMarked;
