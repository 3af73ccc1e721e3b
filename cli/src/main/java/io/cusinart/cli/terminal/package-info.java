/** Text input, text output and exit statuses. */
@NullMarked
package io.cusinart.cli.terminal;

import org.jspecify.annotations.NullMarked;
