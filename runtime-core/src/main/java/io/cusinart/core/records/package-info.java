/**
 * The self-describing format of records that outlive a build: stored state and service messages.
 * Not intended for applications, which use {@code RecordCodec}.
 *
 * <p>A value is mapped to a tree of maps, lists and scalars, guided by its declared type, and the
 * tree is encoded as CBOR (RFC 8949). See {@code docs/internals/protocols/services.md}.
 */
@NullMarked
package io.cusinart.core.records;

import org.jspecify.annotations.NullMarked;
