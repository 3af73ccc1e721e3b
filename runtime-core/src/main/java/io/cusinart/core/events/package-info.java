/**
 * A bounded log of cluster events, as one node has observed them.
 *
 * <p>{@code MembershipDiff} and {@code HealthIssueDiff} derive events from successive states;
 * {@code EventLog} keeps them and lets readers wait for more.
 */
@NullMarked
package io.cusinart.core.events;

import org.jspecify.annotations.NullMarked;
