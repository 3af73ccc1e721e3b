/** Runs the examples and the recipes of the cookbook on real nodes, with and without a kill. */
@NullMarked
package io.cusinart.cli.recipes;

import org.jspecify.annotations.NullMarked;
