/** Carries the context of a submitting thread to its tasks. */
@NullMarked
package io.cusinart.core.protocol.context;

import org.jspecify.annotations.NullMarked;
