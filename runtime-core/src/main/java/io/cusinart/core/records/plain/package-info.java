/** A direct mapping for the frequent messages that the runtime's own services send. */
@NullMarked
package io.cusinart.core.records.plain;

import org.jspecify.annotations.NullMarked;
