/**
 * The bytes of shared results on a node: their store, which spills to disk, their encoding, and
 * their transfer between nodes.
 */
@NullMarked
package io.cusinart.core.internal.blocks;

import org.jspecify.annotations.NullMarked;
