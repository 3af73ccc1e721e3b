/** The addresses that the names of seeds stand for, and this machine's address towards them. */
@NullMarked
package io.cusinart.core.internal.seeds;

import org.jspecify.annotations.NullMarked;
