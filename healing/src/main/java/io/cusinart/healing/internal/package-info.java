/** The health of workers as the reconciler reads it. Pure, and not API. */
@NullMarked
package io.cusinart.healing.internal;

import org.jspecify.annotations.NullMarked;
