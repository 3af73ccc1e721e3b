/** Checks of the declared API, in the module that depends on all libraries. */
@NullMarked
package io.cusinart.cli.api;

import org.jspecify.annotations.NullMarked;
