/** Tests of the package. */
@NullMarked
package io.cusinart.cli.remote;

import org.jspecify.annotations.NullMarked;
