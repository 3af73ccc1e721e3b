/** The command {@code cusinart log}, which serves and uses the commit log. */
@NullMarked
package io.cusinart.cli.log;

import org.jspecify.annotations.NullMarked;
