/** The code of the guide, run on real nodes. */
@NullMarked
package io.cusinart.log.guide;

import org.jspecify.annotations.NullMarked;
