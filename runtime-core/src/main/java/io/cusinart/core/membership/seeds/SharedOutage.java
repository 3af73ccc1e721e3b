package io.cusinart.core.membership.seeds;

import io.cusinart.core.services.HealthIssue;

/**
 * Marks the health issue of a store that is unavailable on all replicas alike, so that sending
 * requests to another replica would not help. The mark is in the text, because programs rely on the
 * names of the checks. Stateless.
 */
public final class SharedOutage {

  private static final String PREFIX = "the store is unavailable: ";

  private SharedOutage() {}

  /** Returns a blocking issue with the mark. */
  public static HealthIssue issueOf(String check, String cause) {
    return HealthIssue.blocks(check, PREFIX + cause);
  }

  /** Tests if an issue has the mark. */
  public static boolean isMarked(HealthIssue issue) {
    return issue.text().startsWith(PREFIX);
  }
}
