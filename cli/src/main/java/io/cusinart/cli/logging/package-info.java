/** The log of the command and of its nodes. */
@NullMarked
package io.cusinart.cli.logging;

import org.jspecify.annotations.NullMarked;
