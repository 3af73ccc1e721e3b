/**
 * Protection for the port of Artery, Pekko's remoting: certificates and roles, limits for pending
 * handshakes and frames, and a serializer without decompression.
 *
 * <p>{@link io.cusinart.core.transport.artery.ArteryTls} is the entry point, used when the actor
 * system is created.
 */
@NullMarked
package io.cusinart.core.transport.artery;

import org.jspecify.annotations.NullMarked;
