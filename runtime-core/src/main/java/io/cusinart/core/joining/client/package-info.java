/** Finds a cluster and prepares the settings with which a program connects to it. */
@NullMarked
package io.cusinart.core.joining.client;

import org.jspecify.annotations.NullMarked;
