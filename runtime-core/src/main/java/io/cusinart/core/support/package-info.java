/** Small facilities that several subjects use: the version of a node, and its metrics. */
@NullMarked
package io.cusinart.core.support;

import org.jspecify.annotations.NullMarked;
