/** The delays and the loop of operations that are tried again. */
@NullMarked
package io.cusinart.core.support.retries;

import org.jspecify.annotations.NullMarked;
