/** The auto-configuration of the starter and its beans. Not API. */
@NullMarked
package io.cusinart.spring.internal;

import org.jspecify.annotations.NullMarked;
