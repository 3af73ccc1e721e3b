/** Tests of the service that runs programs on a worker. */
@NullMarked
package io.cusinart.cli.driver;

import org.jspecify.annotations.NullMarked;
