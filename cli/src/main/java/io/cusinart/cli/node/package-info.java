/** The commands that run one node in this process: {@code node} and its presets. */
@NullMarked
package io.cusinart.cli.node;

import org.jspecify.annotations.NullMarked;
