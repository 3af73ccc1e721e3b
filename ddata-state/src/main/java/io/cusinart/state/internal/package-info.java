/** Types that the packages of replicated state share. They are not API. */
@NullMarked
package io.cusinart.state.internal;

import org.jspecify.annotations.NullMarked;
