package io.cusinart.core.serialization.schemas;

import org.jspecify.annotations.Nullable;

/**
 * A component of a stored record that the reader's version of the record lacks.
 *
 * @param type the name of its generic type
 * @param origin the fingerprint of the version that has declared the component
 * @param reader the fingerprint of the reader's version
 */
public record UnknownComponent(
    String name, String type, long origin, long reader, @Nullable Object value) {}
