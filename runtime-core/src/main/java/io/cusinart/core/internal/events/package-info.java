/** Decides which events a node or the dashboard keeps when it has no room for all. */
@NullMarked
package io.cusinart.core.internal.events;

import org.jspecify.annotations.NullMarked;
