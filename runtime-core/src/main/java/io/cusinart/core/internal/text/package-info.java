/** The decoding of text that users supply. */
@NullMarked
package io.cusinart.core.internal.text;

import org.jspecify.annotations.NullMarked;
