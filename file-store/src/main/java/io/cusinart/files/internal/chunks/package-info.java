/** Immutable chunks: their files, their transfer between nodes, and the choice of holders. */
@NullMarked
package io.cusinart.files.internal.chunks;

import org.jspecify.annotations.NullMarked;
