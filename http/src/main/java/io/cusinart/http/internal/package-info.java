/** The deadlines and memory limits of the clients of all ports, including Redis and chat. */
@NullMarked
package io.cusinart.http.internal;

import org.jspecify.annotations.NullMarked;
