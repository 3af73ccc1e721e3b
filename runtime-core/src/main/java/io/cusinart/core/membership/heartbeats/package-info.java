/** Exchanges heartbeats between members, and passes the resulting reports to Pekko's membership. */
@NullMarked
package io.cusinart.core.membership.heartbeats;

import org.jspecify.annotations.NullMarked;
