/** The probe by which a node finds out what runs at an address outside its cluster. */
@NullMarked
package io.cusinart.core.joining.introductions;

import org.jspecify.annotations.NullMarked;
