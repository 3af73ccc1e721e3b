/** Tests of the package. */
@NullMarked
package io.cusinart.cli.hosts;

import org.jspecify.annotations.NullMarked;
