/**
 * A member of a Raft group as a pure state machine: messages and time go in; messages, writes and
 * committed entries come out. It has no thread, clock, socket or file.
 *
 * <p>Names and section numbers are those of the two documents that describe the algorithm: Ongaro
 * and Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)" (cited as
 * "paper"), and Ongaro's thesis "Consensus: Bridging Theory and Practice" (cited as "thesis"). The
 * rules that go beyond the paper:
 *
 * <ul>
 *   <li>A pre-vote comes before each election (thesis 9.6), so that a member that was cut off does
 *       not disturb a working leader.
 *   <li>A leader without a majority for an election timeout steps down (thesis 6.2).
 *   <li>A read waits for a round of messages that was sent after the read arrived (thesis 6.4). No
 *       clock takes part in it.
 *   <li>One voter is added or removed at a time (thesis 4.1), after an entry of the leader's own
 *       term is committed.
 *   <li>New members are learners first (thesis 4.2.1): they get the log but have no vote.
 *   <li>A member whose log was deleted keeps the position of its end, and votes by that.
 * </ul>
 */
@NullMarked
package io.cusinart.sharding.raft;

import org.jspecify.annotations.NullMarked;
