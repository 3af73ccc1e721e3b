package io.cusinart.core.transport.security;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.settings.HostPort;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.transport.security.SocketTable.Ends;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.file.FileSystems;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The accounts of this machine that may use a port which has no other authentication: that of this
 * process, root, and those of {@code cusinart.node.allowed-accounts}. Thread-safe.
 *
 * <p>The kernel tells which account owns the other end of a loopback connection, so a client sends
 * no credentials. A client whose {@link Account} is unknown is refused, unless the setting admits
 * everybody. Where the kernel does not even identify a socket of this process, nobody is refused,
 * and the {@link OwnerCertificate} protects the ports that can run code.
 */
public final class AllowedAccounts {

  /** The name of the setting, which every refusal of an account mentions. */
  public static final String SETTING = "node.allowed-accounts";

  private static final Logger LOG = LoggerFactory.getLogger(AuditLog.LOGGER);
  private static final long ROOT = 0;
  private static final String EVERYBODY = "*";

  private final boolean admitsEverybody;
  private final List<UserPrincipal> others;
  private final long own = SocketTable.isAvailable() ? SocketTable.ownUserId() : ROOT;
  private final Set<SocketAddress> openPorts = ConcurrentHashMap.newKeySet();
  private final AuditLog audit = new AuditLog();
  private final Set<Account.Unknown> logged = ConcurrentHashMap.newKeySet();

  private AllowedAccounts(boolean admitsEverybody, List<UserPrincipal> others) {
    this.admitsEverybody = admitsEverybody;
    this.others = others;
  }

  /** Returns only the account of this process, and root. */
  public static AllowedAccounts own() {
    return new AllowedAccounts(false, List.of());
  }

  /**
   * Returns the accounts that may use a node with these settings.
   *
   * @throws RuntimeFailure.Invalid if one does not exist, or stands for all unmapped accounts
   */
  public static AllowedAccounts of(NodeSettings settings) {
    List<String> names = settings.kernel().cluster().allowedAccounts();
    return names.contains(EVERYBODY)
        ? new AllowedAccounts(true, List.of())
        : new AllowedAccounts(false, names.stream().map(AllowedAccounts::require).toList());
  }

  /** Returns the accounts that may use this node. */
  public static AllowedAccounts of(KernelServices node) {
    return node.findService(AllowedAccounts.class).orElseGet(AllowedAccounts::own);
  }

  private static UserPrincipal require(String name) {
    UserPrincipal account = find(name).orElseThrow(() -> noSuchAccount(name));
    if (UserNamespace.OWN.overflowId().stream()
        .anyMatch(id -> find(Long.toString(id)).equals(Optional.of(account)))) {
      throw new RuntimeFailure.Invalid(
          "cusinart.%s has [%s], under which this user namespace shows every account that it does not map; remove it, or admit everybody with \"*\""
              .formatted(SETTING, name));
    }
    return account;
  }

  private static RuntimeFailure noSuchAccount(String name) {
    return new RuntimeFailure.Invalid(
        "cusinart.%s has [%s], which is not an account of this machine; use a name or a user ID that `id` prints"
            .formatted(SETTING, name));
  }

  /** Finds an account by its name or user ID. */
  private static Optional<UserPrincipal> find(String name) {
    try {
      return Optional.of(
          FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName(name));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /**
   * Tests if a process of another account listens at the port of one of these addresses. Blocks.
   */
  public static boolean isAnyForeign(List<String> addresses) {
    Set<Integer> ports =
        addresses.stream()
            .flatMap(each -> HostPort.parse(each).stream())
            .map(HostPort::port)
            .collect(Collectors.toSet());
    try {
      return SocketTable.listenersAt(ports)
          .anyMatch(row -> row.userId() != SocketTable.ownUserId());
    } catch (UncheckedIOException _) {
      return false; // A sandbox hides the tables.
    }
  }

  /**
   * Tests if other accounts should be refused, but cannot be told from the owner, as on macOS,
   * Windows and WSL 1, and under the overflow ID of a user namespace. Blocks the first time.
   */
  public boolean cannotBeChecked() {
    return !admitsEverybody && !SocketTable.identifiesOwner();
  }

  private boolean isChecked() {
    return !admitsEverybody && SocketTable.identifiesOwner();
  }

  /**
   * Tests if the clients of a port at this address are checked. A port that other machines can
   * reach has been opened to everybody on purpose. Logs a port that should be checked, and is not.
   */
  public boolean appliesTo(SocketAddress listening) {
    if (!(listening instanceof InetSocketAddress address
        && address.getAddress().isLoopbackAddress())) {
      return false;
    }
    if (cannotBeChecked() && openPorts.add(listening)) {
      LOG.warn(
          "Every account of this machine can use the port [{}], because accounts cannot be checked here",
          address.getPort());
    }
    return isChecked();
  }

  /**
   * Checks the client of an accepted connection, and logs a refusal. Blocks for some milliseconds.
   *
   * @return the reason why it is refused; empty if it may be served
   */
  public Optional<String> refusalOf(Socket accepted) {
    if (!isChecked()) {
      return Optional.empty();
    }
    SocketAddress listening = accepted.getLocalSocketAddress();
    var client = new Ends(accepted.getRemoteSocketAddress(), listening);
    Account account = accountIn(ownersOf(Set.of(client)), client);
    if (account == Account.Unknown.CLOSED && !hasInput(accepted)) {
      // It has only tested if the port is open.
      return Optional.of(Account.Unknown.CLOSED.describe());
    }
    return allows(account) ? Optional.empty() : Optional.of(refuse(account, listening));
  }

  /** Tests if {@link #refusalOf} finds no reason to refuse a connection. */
  public boolean admits(Socket accepted) {
    return refusalOf(accepted).isEmpty();
  }

  private static boolean hasInput(Socket socket) {
    try {
      return socket.getInputStream().available() > 0;
    } catch (IOException _) {
      return false;
    }
  }

  /** Returns the account of a client in a result of {@link #ownersOf}. */
  static Account accountIn(Map<Ends, Account> owners, Ends client) {
    return owners.getOrDefault(client, Account.Unknown.NOT_IN_TABLE);
  }

  /** Returns the accounts of the clients that the kernel lists. Blocks. */
  Map<Ends, Account> ownersOf(Set<Ends> clients) {
    try {
      return SocketTable.ownersOf(clients);
    } catch (UncheckedIOException failed) {
      audit.refused("a connection", "a client whose account is unknown", failed.toString());
      return Map.of();
    }
  }

  /** Tests if this account may use the ports. May block while the account is looked up. */
  boolean allows(Account account) {
    return account instanceof Account.Known(long userId)
        && (userId == own || userId == ROOT || isListed(userId));
  }

  private boolean isListed(long userId) {
    return !others.isEmpty() && find(Long.toString(userId)).filter(others::contains).isPresent();
  }

  /** Logs the refusal of an account, and returns the message for its client. */
  String refuse(Account account, SocketAddress listening) {
    return switch (account) {
      case Account.Known(long userId) -> refuseKnown(userId, listening);
      case Account.Unknown unknown -> refuseUnknown(unknown, listening);
    };
  }

  private String refuseKnown(long userId, SocketAddress listening) {
    audit.refused("user ID " + userId, "a connection at " + listening, "it is not in " + SETTING);
    return "this port belongs to another account (user ID %s); use a cluster of your own, or ask its owner to add your user ID %s to %s"
        .formatted(own, userId, SETTING);
  }

  private String refuseUnknown(Account.Unknown account, SocketAddress listening) {
    if (logged.add(account)) {
      LOG.warn(
          "A connection at [{}] was refused: {}. Further occurrences are not logged",
          listening,
          account.describe());
    }
    return account.describe();
  }
}
