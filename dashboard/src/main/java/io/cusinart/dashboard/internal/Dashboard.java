package io.cusinart.dashboard.internal;

import io.cusinart.core.settings.HostPort;
import io.cusinart.core.transport.security.AllowedAccounts;
import io.cusinart.core.transport.security.OwnerCertificate;
import io.cusinart.core.transport.security.TlsIdentity;
import io.cusinart.http.HttpEndpoint;
import io.cusinart.http.internal.AllowedHosts;
import io.cusinart.http.internal.ClientPort;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A running dashboard. Thread-safe. It queries the nodes as the command line does, so it need not
 * run on one of them.
 */
public final class Dashboard implements AutoCloseable {
  private final AdminClient admin;
  private final ClusterPoller poller;
  private final HttpEndpoint endpoint;
  private final String origin;
  private final SecretPath secret;

  private Dashboard(
      AdminClient admin,
      ClusterPoller poller,
      HttpEndpoint endpoint,
      String origin,
      SecretPath secret) {
    this.admin = admin;
    this.poller = poller;
    this.endpoint = endpoint;
    this.origin = origin;
    this.secret = secret;
  }

  /**
   * Binds the port. Blocks. No node is queried until a browser opens the page.
   *
   * @param ownHost the name under which others reach this machine
   * @param identity the certificate of a node, for browsers and for the queries
   * @param accounts the accounts that may use it if there is no certificate
   * @param seeds returns the addresses of nodes from which to learn the others
   * @throws io.cusinart.api.RuntimeFailure.Invalid if the port cannot be bound, or other machines
   *     could reach it without TLS
   */
  public static Dashboard start(
      DashboardSettings settings,
      String ownHost,
      Optional<TlsIdentity> identity,
      AllowedAccounts accounts,
      Supplier<List<String>> seeds) {
    return start(settings, ownHost, identity, seeds, ClientPort.standalone(accounts));
  }

  /**
   * Binds a port of the loopback address without TLS, for a cluster on other machines. Blocks.
   *
   * @param identity the certificate for the queries
   * @param routes returns the address at which this process reaches the address of a node; may
   *     block
   * @throws io.cusinart.api.RuntimeFailure.Invalid if the port cannot be bound
   */
  public static Dashboard startOnLoopback(
      int port,
      Optional<TlsIdentity> identity,
      Supplier<List<String>> seeds,
      UnaryOperator<String> routes) {
    var settings = new DashboardSettings("127.0.0.1", port, List.of());
    return start(
        settings,
        settings.host(),
        Optional.empty(),
        seeds,
        ClientPort.standalone(),
        new AdminClient(identity, routes));
  }

  /** Binds the port of a node, whose browsers share the node's limits. */
  static Dashboard start(
      DashboardSettings settings,
      String ownHost,
      Optional<TlsIdentity> identity,
      Supplier<List<String>> seeds,
      ClientPort limits) {
    return start(
        settings,
        ownHost,
        identity,
        seeds,
        limits,
        new AdminClient(
            identity.or(() -> OwnerCertificate.inPlaceOf(limits.allowedAccounts())),
            UnaryOperator.identity()));
  }

  private static Dashboard start(
      DashboardSettings settings,
      String ownHost,
      Optional<TlsIdentity> identity,
      Supplier<List<String>> seeds,
      ClientPort limits,
      AdminClient admin) {
    var hosts =
        new AllowedHosts(
            Stream.concat(Stream.of(settings.host(), ownHost), settings.allowedHosts().stream()));
    var state = new ClusterState(ClusterState.monotonicClock());
    var lookup = new TaskLookup(admin, state, identity.isPresent());
    var poller = new ClusterPoller(admin, state, lookup, seeds);
    boolean needsSecret = identity.isEmpty() && limits.allowedAccounts().cannotBeChecked();
    SecretPath secret = needsSecret ? SecretPath.random() : SecretPath.NONE;
    var jobs = new JobLookup(admin, state);
    HttpEndpoint endpoint;
    try {
      endpoint =
          HttpEndpoint.start(
              limits,
              identity,
              new HttpEndpoint.Binding(
                  DashboardSettings.SECTION,
                  settings.host(),
                  settings.port(),
                  needsSecret
                      ? HttpEndpoint.Clients.CHECKED_BY_SERVICE
                      : HttpEndpoint.Clients.CERTIFICATE),
              _ -> new DashboardRoutes(hosts, secret, state, lookup, jobs, poller));
    } catch (RuntimeException failed) {
      admin.close();
      throw failed;
    }
    InetSocketAddress bound = endpoint.address();
    String host = bound.getAddress().isAnyLocalAddress() ? ownHost : settings.host();
    String scheme = identity.isPresent() ? "https" : "http";
    return new Dashboard(
        admin, poller, endpoint, scheme + "://" + new HostPort(host, bound.getPort()), secret);
  }

  /** Returns the address that was bound. */
  public InetSocketAddress address() {
    return endpoint.address();
  }

  /** Returns the address of the page. It contains a secret where accounts cannot be checked. */
  public String url() {
    return origin + secret.prefix() + "/";
  }

  /** Returns the address without a secret, for files that other accounts can read. */
  public String publicUrl() {
    return origin + "/";
  }

  /** Closes the port and the connections to the nodes. Blocks for a few seconds at most. */
  @Override
  public void close() {
    endpoint.close();
    poller.close();
    admin.close();
  }
}
