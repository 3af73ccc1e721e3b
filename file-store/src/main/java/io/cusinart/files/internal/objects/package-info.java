/** Objects as streams of chunks, and the Java API on top of them. */
@NullMarked
package io.cusinart.files.internal.objects;

import org.jspecify.annotations.NullMarked;
