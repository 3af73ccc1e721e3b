/**
 * The parser of command lines that several samples use, {@link io.cusinart.samples.Arguments}.
 *
 * <p>Each sample is a package of its own with one {@code main}.
 */
@NullMarked
package io.cusinart.samples;

import org.jspecify.annotations.NullMarked;
