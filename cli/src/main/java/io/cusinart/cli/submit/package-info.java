/** The command that compiles a program and runs it against a cluster. */
@NullMarked
package io.cusinart.cli.submit;

import org.jspecify.annotations.NullMarked;
