/**
 * Peer actors: one actor on each worker, which exchanges messages with its equals on the others.
 * Begin with {@link io.cusinart.core.actors.PeerActor}.
 */
@NullMarked
package io.cusinart.core.actors;

import org.jspecify.annotations.NullMarked;
