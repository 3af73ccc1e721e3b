/** The notice by which a crashing worker names the task that is crashing it. */
@NullMarked
package io.cusinart.childjvms.crashes;

import org.jspecify.annotations.NullMarked;
