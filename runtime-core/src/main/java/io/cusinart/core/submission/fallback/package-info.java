/**
 * The way to an executor while no channel to it is open. A thin client waits for the channel. A
 * member does so at first, and then sends actor messages over Artery, which is also how it finds
 * the executors of workers without channels.
 */
@NullMarked
package io.cusinart.core.submission.fallback;

import org.jspecify.annotations.NullMarked;
