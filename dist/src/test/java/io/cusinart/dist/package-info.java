/** Tests of the archive as operators install it. */
@NullMarked
package io.cusinart.dist;

import org.jspecify.annotations.NullMarked;
