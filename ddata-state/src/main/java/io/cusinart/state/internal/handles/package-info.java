/** The handles, elements and codecs that both clients and workers use. */
@NullMarked
package io.cusinart.state.internal.handles;

import org.jspecify.annotations.NullMarked;
