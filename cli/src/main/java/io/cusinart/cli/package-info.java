/** The {@code cusinart} command. Its subcommands are in the packages below. */
@NullMarked
package io.cusinart.cli;

import org.jspecify.annotations.NullMarked;
