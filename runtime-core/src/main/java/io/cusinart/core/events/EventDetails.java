package io.cusinart.core.events;

import static java.util.Objects.requireNonNull;

import io.cusinart.core.services.HealthIssue;

/**
 * An event without its time and sequence number. Immutable.
 *
 * @param kind one word; {@code docs/health-checks.md} lists them
 * @param node name of the node that it concerns
 * @param text one line for operators
 */
public record EventDetails(String kind, String node, String text) {

  private static final int MAX_CHARS = 400;

  /** Replaces line breaks in the text and truncates it. */
  public EventDetails {
    requireNonNull(kind, "kind");
    requireNonNull(node, "node");
    text = HealthIssue.oneLine(requireNonNull(text, "text"), MAX_CHARS);
  }
}
