/** The command {@code ctl}, which changes live settings through a node's console. */
@NullMarked
package io.cusinart.cli.console;

import org.jspecify.annotations.NullMarked;
