/** Small facilities that several subjects use: versions, metrics, and the check of a port. */
@NullMarked
package io.cusinart.core.support;

import org.jspecify.annotations.NullMarked;
