package io.cusinart.core.transport.security;

/** The account of a client, as far as the kernel tells it. */
sealed interface Account {

  /** An account of this machine. */
  record Known(long userId) implements Account {}

  /** The causes for which an account is unknown. Such a client is never the owner. */
  enum Unknown implements Account {
    CLOSED(
        "it had closed the connection before its account could be read",
        "a client must wait for its reply"),
    NOT_IN_TABLE(
        "the kernel's table in /proc/net lacks its socket, as under WSL, through a translated port, or after a reset",
        Unknown.ADMIT_EVERYBODY),
    UNMAPPED(
        "the node's user namespace shows it under the overflow ID, like every account that it does not map",
        Unknown.ADMIT_EVERYBODY);

    private static final String ADMIT_EVERYBODY =
        "use certificates, or admit everybody on this machine with \"*\" in "
            + AllowedAccounts.SETTING;

    private final String cause;
    private final String remedy;

    Unknown(String cause, String remedy) {
      this.cause = cause;
      this.remedy = remedy;
    }

    String describe() {
      return "the account of the client is unknown, because %s; %s".formatted(cause, remedy);
    }
  }
}
