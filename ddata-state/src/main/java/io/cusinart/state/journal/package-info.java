/**
 * The store for replicated state on this node: an append-only journal of values by name.
 *
 * <p>{@code Journal} decides where each value is written, {@code Recovery} interprets the files
 * that a crash has left; the frames and segments below them are those of {@code
 * io.cusinart.core.storage}. {@code JournalWriter} groups the values that arrive while the disk is
 * busy, and {@code JournalStore} is the actor that Pekko's replicator uses for durable names.
 * {@code BackgroundJournal} holds the others. The file format is specified in {@code
 * docs/internals/protocols/journal.md}.
 */
@NullMarked
package io.cusinart.state.journal;

import org.jspecify.annotations.NullMarked;
