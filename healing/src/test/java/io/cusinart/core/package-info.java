/** Tests that use the architecture rules of the kernel. */
@NullMarked
package io.cusinart.core;

import org.jspecify.annotations.NullMarked;
