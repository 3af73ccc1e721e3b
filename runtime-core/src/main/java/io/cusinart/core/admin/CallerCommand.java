package io.cusinart.core.admin;

import io.cusinart.core.transport.security.PeerIdentity;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A command with its caller.
 *
 * @param json parameters as JSON
 * @param data the bytes that came with the command; usually none
 * @param caller the identity in the caller's certificate; empty without TLS
 */
public record CallerCommand(
    String verb, String json, ByteBuffer data, Optional<PeerIdentity> caller) {}
