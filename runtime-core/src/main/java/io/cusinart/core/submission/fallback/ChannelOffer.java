package io.cusinart.core.submission.fallback;

/**
 * The address and the token with which a channel to an executor can be opened. Immutable.
 *
 * @param port 0 if the node has no channels
 * @param mostBytes the largest request that the node reads; 0 if it has no channels
 */
public record ChannelOffer(long incarnation, String host, int port, long token, long mostBytes) {}
