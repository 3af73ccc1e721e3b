/** Handles the calls and signals that would end the JVM of a node. */
@NullMarked
package io.cusinart.core.support.exit;

import org.jspecify.annotations.NullMarked;
