/** Measurements of this JVM's heap and of its garbage collector. */
@NullMarked
package io.cusinart.core.support.heap;

import org.jspecify.annotations.NullMarked;
