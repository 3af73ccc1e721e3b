package io.cusinart.core.joining.introductions;

import io.cusinart.core.operator.OperatorReply.Introduction;
import io.cusinart.core.settings.HostPort;

/** The result of asking one node for its introduction. Immutable. */
public sealed interface IntroductionReply {

  /** Returns the address that was asked. */
  HostPort seed();

  /** The node introduced itself. It may be the asking node itself. */
  record Introduced(HostPort seed, Introduction introduction) implements IntroductionReply {}

  /** The connection was refused: no process listens at the address, or a firewall rejects it. */
  record NotRunning(HostPort seed) implements IntroductionReply {}

  /** No usable reply, so the node may or may not be running. */
  record NoReply(HostPort seed, String why) implements IntroductionReply {}
}
