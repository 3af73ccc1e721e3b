/** Decides which events a node or the dashboard keeps when it has no room for all. */
@NullMarked
package io.cusinart.core.events.buffer;

import org.jspecify.annotations.NullMarked;
