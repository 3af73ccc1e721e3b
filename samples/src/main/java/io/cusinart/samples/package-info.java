/** Each sample is a package of its own with one {@code main}. */
@NullMarked
package io.cusinart.samples;

import org.jspecify.annotations.NullMarked;
