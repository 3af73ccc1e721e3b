/**
 * Queues of messages that need no actor system: mailboxes, whose components handle one message at a
 * time, and a queue that holds messages while a channel is closed. Only {@code PekkoDispatcher}
 * uses Pekko.
 */
@NullMarked
package io.cusinart.core.support.mailbox;

import org.jspecify.annotations.NullMarked;
