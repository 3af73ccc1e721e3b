/** Tests of the rules for child JVMs, without processes. */
@NullMarked
package io.cusinart.childjvms.isolation;

import org.jspecify.annotations.NullMarked;
