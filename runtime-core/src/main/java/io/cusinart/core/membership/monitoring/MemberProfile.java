package io.cusinart.core.membership.monitoring;

import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The facts that a submitter needs about a member. The member announces it as a role, so the
 * membership's gossip delivers it, and no further message is needed to discover an executor.
 * Members without channels have no profile. Immutable.
 *
 * @param maxMessageBytes the largest request that its channels accept
 * @param processors the threads of its cpu pool at its start; 0 for a client
 * @param heapMaxBytes its heap limit
 */
public record MemberProfile(long maxMessageBytes, int processors, long heapMaxBytes) {
  private static final Pattern ROLE =
      Pattern.compile("cusinart-profile-([0-9]{1,18})-([0-9]{1,9})-([0-9]{1,18})");
  private static final long MAX_HEAP_BYTES = 1L << 59;

  /** Returns the profile in these roles, if there is one. */
  public static Optional<MemberProfile> of(Collection<String> roles) {
    for (String role : roles) {
      Matcher found = ROLE.matcher(role);
      if (found.matches()) {
        return Optional.of(
            new MemberProfile(
                Long.parseLong(found.group(1)),
                Integer.parseInt(found.group(2)),
                Long.parseLong(found.group(3))));
      }
    }
    return Optional.empty();
  }

  /** Returns the role that announces this profile. */
  public String toRole() {
    return String.format(
        Locale.ROOT,
        "cusinart-profile-%d-%d-%d",
        maxMessageBytes,
        processors,
        Math.min(heapMaxBytes, MAX_HEAP_BYTES));
  }
}
