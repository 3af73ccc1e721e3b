/** Tests of the types that the packages of replicated state share. */
@NullMarked
package io.cusinart.state.internal;

import org.jspecify.annotations.NullMarked;
