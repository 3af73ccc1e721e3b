/**
 * Runs components that handle one message at a time and need no actor system. Only {@code
 * PekkoDispatcher} uses Pekko.
 */
@NullMarked
package io.cusinart.core.internal.mailbox;

import org.jspecify.annotations.NullMarked;
