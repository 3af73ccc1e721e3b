/** Tests of the decisions. */
@NullMarked
package io.cusinart.healing.plan;

import org.jspecify.annotations.NullMarked;
