package io.cusinart.core.actors;

import io.cusinart.core.services.PeerId;

/**
 * The address for the reply to a request. {@link PeerActor#ask} creates it, and {@link
 * PeerActor#reply} uses it. It may be kept, or passed on in another message. Immutable.
 *
 * @param peer the peer that has asked
 * @param request identifies the request on that peer
 * @param <R> the type of the reply
 */
@SuppressWarnings("UnusedTypeParameter") // It ties the types of ask and reply together.
public record ReplyTo<R>(PeerId peer, long request) {}
