/**
 * The service by which a worker runs the {@code main} of programs in child processes, called
 * drivers. See {@code docs/internals/protocols/drivers.md}.
 */
@NullMarked
package io.cusinart.childjvms.driver;

import org.jspecify.annotations.NullMarked;
