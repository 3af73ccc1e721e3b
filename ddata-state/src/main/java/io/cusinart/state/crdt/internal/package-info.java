/** The stored formats by which the elements of sets and maps are placed and found. */
@NullMarked
package io.cusinart.state.crdt.internal;

import org.jspecify.annotations.NullMarked;
