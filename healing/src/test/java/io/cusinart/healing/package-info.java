/** Tests of the reconciler. */
@NullMarked
package io.cusinart.healing;

import org.jspecify.annotations.NullMarked;
