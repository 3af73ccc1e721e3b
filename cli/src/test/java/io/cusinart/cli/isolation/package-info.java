/** Tests of the rules for child JVMs, without processes. */
@NullMarked
package io.cusinart.cli.isolation;

import org.jspecify.annotations.NullMarked;
