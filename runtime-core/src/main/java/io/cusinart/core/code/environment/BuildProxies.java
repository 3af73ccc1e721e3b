package io.cusinart.core.code.environment;

import static java.util.Objects.requireNonNullElse;

import java.io.IOException;
import java.lang.StackWalker.Option;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects a proxy by the rules of the JDK, but with the properties that the calling build's program
 * has passed. All other callers get the answer of the selector that it has replaced. Thread-safe.
 */
final class BuildProxies extends ProxySelector {

  /**
   * The properties for one scheme.
   *
   * @param prefixes the names of the HTTP proxies without "Host" and "Port", by precedence
   * @param exceptions the name of the list of hosts that are reached directly
   */
  private record Scheme(List<String> prefixes, String exceptions, int port) {}

  private static final Map<String, Scheme> SCHEMES =
      Map.of(
          "http", new Scheme(List.of("http.proxy", "proxy"), "http.nonProxyHosts", 80),
          "https", new Scheme(List.of("https.proxy", "proxy"), "http.nonProxyHosts", 443),
          "ftp", new Scheme(List.of("ftp.proxy", "ftpProxy", "proxy"), "ftp.nonProxyHosts", 80),
          "socket", new Scheme(List.of(), "socksNonProxyHosts", 0));

  private static final Pattern NAME =
      Pattern.compile(
          "((https?\\.|ftp\\.)?p|(ftp|socks)P)roxy(Host|Port)|((http|ftp)\\.n|socksN)onProxyHosts");

  private static final String SOCKS = "socksProxy";
  private static final int SOCKS_PORT = 1080;
  private static final String LOOPBACK = "localhost|127.*|[::1]|0.0.0.0|[::0]";
  private static final List<Proxy> DIRECT = List.of(Proxy.NO_PROXY);

  private static final StackWalker STACK =
      StackWalker.getInstance(Set.of(Option.RETAIN_CLASS_REFERENCE, Option.SHOW_HIDDEN_FRAMES));

  private final ProxySelector next;

  private BuildProxies(ProxySelector next) {
    this.next = next;
  }

  /** Tests if one of these properties has a part in the choice of a proxy. */
  static boolean areConfiguredBy(Set<String> names) {
    return names.stream().anyMatch(NAME.asMatchPredicate());
  }

  /** Puts a selector of this class before the JVM's default. Idempotent. */
  static synchronized void install() {
    ProxySelector present = ProxySelector.getDefault();
    if (!(present instanceof BuildProxies)) {
      ProxySelector.setDefault(
          new BuildProxies(requireNonNullElse(present, ProxySelector.of(null))));
    }
  }

  @Override
  public List<Proxy> select(URI uri) {
    // This also rejects a malformed address in the JDK's words.
    List<Proxy> ofJvm = next.select(uri);
    Scheme scheme = SCHEMES.get(String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT));
    return scheme == null
        ? ofJvm
        : findCaller()
            .filter(BuildEnvironment::hasOwnProxies)
            .flatMap(build -> choose(build, scheme, hostOf(uri)))
            .orElse(ofJvm);
  }

  /** The threads that the JDK starts for a task have no shipped frame, but inherit its loader. */
  private static Optional<BuildEnvironment> findCaller() {
    return STACK
        .walk(frames ->
            frames
                .flatMap(frame -> buildOf(frame.getDeclaringClass().getClassLoader()))
                .findFirst())
        .or(() -> buildOf(Thread.currentThread().getContextClassLoader()).findFirst());
  }

  private static Stream<BuildEnvironment> buildOf(@Nullable ClassLoader loader) {
    for (ClassLoader each = loader; each != null; each = each.getParent()) {
      if (each instanceof BuildEnvironment.Owner owner) {
        return Stream.of(owner.environment());
      }
    }
    return Stream.empty();
  }

  /** A name with an underscore is only an authority to {@link URI}. */
  private static String hostOf(URI uri) {
    String host = uri.getHost();
    return (host == null ? String.valueOf(uri.getAuthority()).replaceAll("^.*@|:[^:]*$", "") : host)
        .toLowerCase(Locale.ROOT);
  }

  /** Returns empty if the properties say nothing about this connection. */
  private static Optional<List<Proxy>> choose(BuildEnvironment build, Scheme scheme, String host) {
    if (isExcepted(build.property(scheme.exceptions()), host)) {
      return Optional.of(DIRECT);
    }
    boolean turnedOff = false;
    for (String prefix : Stream.concat(scheme.prefixes().stream(), Stream.of(SOCKS)).toList()) {
      String proxy = build.property(prefix + "Host");
      if (proxy != null && !proxy.isEmpty()) {
        boolean isSocks = prefix.equals(SOCKS);
        int port =
            Stream.concat(Stream.of(prefix), isSocks ? Stream.empty() : scheme.prefixes().stream())
                .mapToInt(each -> portOf(build.property(each + "Port")))
                .filter(each -> each != 0)
                .findFirst()
                .orElse(isSocks ? SOCKS_PORT : scheme.port());
        var address = InetSocketAddress.createUnresolved(proxy, port);
        return Optional.of(
            List.of(new Proxy(isSocks ? Proxy.Type.SOCKS : Proxy.Type.HTTP, address)));
      }
      turnedOff |= proxy != null;
    }
    return turnedOff ? Optional.of(DIRECT) : Optional.empty();
  }

  private static int portOf(@Nullable String text) {
    try {
      return text == null ? 0 : Integer.decode(text);
    } catch (NumberFormatException _) {
      return 0;
    }
  }

  /** Only an empty list makes connections to this machine use the proxy. */
  private static boolean isExcepted(@Nullable String listed, String host) {
    String masks = listed == null ? LOOPBACK : listed + "|" + LOOPBACK;
    return !"".equals(listed)
        && Stream.of(masks.toLowerCase(Locale.ROOT).split("\\|", -1))
            .anyMatch(mask -> matches(mask, host));
  }

  private static boolean matches(String mask, String host) {
    String fixed = Pattern.quote(mask.replaceAll("^\\*|\\*$", ""));
    return host.matches(
        (mask.startsWith("*") ? ".*" : "") + fixed + (mask.endsWith("*") ? ".*" : ""));
  }

  @Override
  public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {
    next.connectFailed(uri, proxy, failure);
  }
}
