/** The part of replicated state that runs on a client, which has no replica. */
@NullMarked
package io.cusinart.state.internal.client;

import org.jspecify.annotations.NullMarked;
