/**
 * Routes between submitters and executors.
 *
 * <p>{@code SubmitterActor} finds and watches the executors, publishes the routes to them and
 * passes their replies to {@code PendingTasks}. {@code ChannelSupervisor} keeps a channel open to
 * each, and suspects a node when its channel breaks. Without a channel, requests take the {@code
 * ExecutorFallback}. No class here uses Pekko.
 */
@NullMarked
package io.cusinart.core.submission.routing;

import org.jspecify.annotations.NullMarked;
