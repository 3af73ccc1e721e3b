/**
 * Communication between nodes outside the actor system: pooled connections, streams over them, and
 * channels of messages over streams.
 *
 * <pre>
 *   CommunicationChannel   messages, requests and replies; batching, flow control
 *          │
 *        Stream            one conversation; its first byte, the magic, selects its handler
 *          │
 *      Connection          frames, keep-alive, goodbye; in a pool while it has no stream
 *          │
 *     StreamManager        listens, connects, pools
 * </pre>
 *
 * <p>This package does not depend on actors, tasks or users' classes. Its callbacks run on event
 * loops: they must not block or run users' code. The protocol is described in
 * docs/internals/protocols/channel.md.
 */
@NullMarked
package io.cusinart.core.transport;

import org.jspecify.annotations.NullMarked;
