/** The decoding of text that users supply. */
@NullMarked
package io.cusinart.core.support.text;

import org.jspecify.annotations.NullMarked;
