package io.cusinart.files.internal.directory;

import java.util.List;

/**
 * An object with some consecutive chunks of it. Immutable.
 *
 * @param offset position of the first of these chunks in the object
 */
public record LocatedObject(ObjectEntry entry, long offset, List<ChunkLocation> chunks) {}
