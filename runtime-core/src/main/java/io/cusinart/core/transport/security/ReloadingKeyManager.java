package io.cusinart.core.transport.security;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the private key of the current identity. Thread-safe.
 *
 * <p>A handshake first asks for an alias and later for its key. An alias therefore identifies one
 * version of the identity, and the previous version is kept for handshakes in progress.
 */
final class ReloadingKeyManager extends X509ExtendedKeyManager {

  private record Version(int number, LoadedIdentity identity, @Nullable Version previous) {

    String alias() {
      return "identity-" + number;
    }

    Version withoutPrevious() {
      return new Version(number, identity, null);
    }
  }

  private final AtomicReference<Version> current;

  ReloadingKeyManager(LoadedIdentity first) {
    this.current = new AtomicReference<>(new Version(1, first, null));
  }

  void replaceIdentity(LoadedIdentity next) {
    current.updateAndGet(now -> new Version(now.number() + 1, next, now.withoutPrevious()));
  }

  private @Nullable LoadedIdentity identityOf(String alias) {
    for (Version each = current.get(); each != null; each = each.previous()) {
      if (each.alias().equals(alias)) {
        return each.identity();
      }
    }
    return null;
  }

  private @Nullable String aliasFor(String... keyTypes) {
    Version now = current.get();
    String own = now.identity().key().getAlgorithm();
    return Arrays.asList(keyTypes).contains(own) ? now.alias() : null;
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, SSLEngine engine) {
    return aliasFor(keyTypes);
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal @Nullable [] issuers, SSLEngine engine) {
    return aliasFor(keyType);
  }

  @Override
  public @Nullable String chooseClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, Socket socket) {
    return aliasFor(keyTypes);
  }

  @Override
  public @Nullable String chooseServerAlias(
      String keyType, Principal @Nullable [] issuers, Socket socket) {
    return aliasFor(keyType);
  }

  @Override
  public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
    String alias = aliasFor(keyType);
    return alias == null ? null : new String[] {alias};
  }

  @Override
  public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
    return getClientAliases(keyType, issuers);
  }

  @Override
  public X509Certificate @Nullable [] getCertificateChain(String alias) {
    LoadedIdentity identity = identityOf(alias);
    return identity == null ? null : identity.chain();
  }

  @Override
  public @Nullable PrivateKey getPrivateKey(String alias) {
    LoadedIdentity identity = identityOf(alias);
    return identity == null ? null : identity.key();
  }
}
