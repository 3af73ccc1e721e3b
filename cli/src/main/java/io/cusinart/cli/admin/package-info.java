/** The commands that inspect and change a running cluster through a node's port. */
@NullMarked
package io.cusinart.cli.admin;

import org.jspecify.annotations.NullMarked;
