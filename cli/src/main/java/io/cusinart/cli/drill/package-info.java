/** Drills: a fault in a cluster of {@code up}, as a client under load experiences it. */
@NullMarked
package io.cusinart.cli.drill;

import org.jspecify.annotations.NullMarked;
