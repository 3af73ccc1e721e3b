/** Inspects users' records, to hash them by their content. */
@NullMarked
package io.cusinart.core.internal.records;

import org.jspecify.annotations.NullMarked;
