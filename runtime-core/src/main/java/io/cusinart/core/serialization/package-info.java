/**
 * The encoding of messages and of users' objects.
 *
 * <p>Messages between actors are {@link io.cusinart.core.serialization.WireMessage} records,
 * encoded as Jackson CBOR. Users' computations, inputs and results are encoded by Kryo with
 * additional checks: classes must be allowed, and every declared length is checked against the
 * remaining bytes. The JDK's object streams never parse or produce these bytes; for the classes of
 * a shipped build, only their own serialization methods are called.
 */
@NullMarked
package io.cusinart.core.serialization;

import org.jspecify.annotations.NullMarked;
