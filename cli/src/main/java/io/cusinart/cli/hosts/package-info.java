/**
 * A cluster on other machines, managed over SSH: {@code up --hosts}, {@code down} and {@code
 * dashboard}.
 */
@NullMarked
package io.cusinart.cli.hosts;

import org.jspecify.annotations.NullMarked;
