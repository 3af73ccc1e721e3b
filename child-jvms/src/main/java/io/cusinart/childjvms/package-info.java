/** The JVMs that a worker starts: their options, and the services that run code in them. */
@NullMarked
package io.cusinart.childjvms;

import org.jspecify.annotations.NullMarked;
