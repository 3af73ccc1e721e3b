package io.cusinart.core.transport.security;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A private key with its certificate chain: its own certificate first, then the intermediate ones
 * up to the authority's. Immutable.
 */
record CertifiedKey(PrivateKey key, List<X509Certificate> chain) {

  private static final byte[] PROBE = "whose key is this?".getBytes(StandardCharsets.US_ASCII);

  CertifiedKey {
    chain = List.copyOf(chain);
  }

  /** Finds a certificate and its private key, which files may list in any order. */
  static Optional<CertifiedKey> find(List<PemBlock> keys, List<X509Certificate> certificates) {
    for (X509Certificate certificate : certificates) {
      for (PemBlock key : keys) {
        Optional<PrivateKey> own = read(key, certificate.getPublicKey());
        if (own.isPresent()) {
          return Optional.of(new CertifiedKey(own.get(), chain(certificate, certificates)));
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<PrivateKey> read(PemBlock block, PublicKey owner) {
    try {
      byte[] bytes = block.bytes();
      boolean wrapped = block.label().equals("PRIVATE KEY");
      PrivateKey key =
          KeyFactory.getInstance(owner.getAlgorithm())
              .generatePrivate(
                  new PKCS8EncodedKeySpec(wrapped ? bytes : Pkcs8Encoder.encode(bytes, owner)));
      return matches(key, owner) ? Optional.of(key) : Optional.empty();
    } catch (GeneralSecurityException | IllegalArgumentException _) {
      // The key has another algorithm than the certificate, or is damaged. In both cases, it does
      // not match.
      return Optional.empty();
    }
  }

  private static boolean matches(PrivateKey key, PublicKey owner) throws GeneralSecurityException {
    String algorithm =
        switch (owner.getAlgorithm()) {
          case "EC" -> "SHA256withECDSA";
          case "RSA" -> "SHA256withRSA";
          default -> owner.getAlgorithm();
        };
    Signature signing = Signature.getInstance(algorithm);
    signing.initSign(key);
    signing.update(PROBE);
    byte[] signed = signing.sign();
    Signature verifying = Signature.getInstance(algorithm);
    verifying.initVerify(owner);
    verifying.update(PROBE);
    return verifying.verify(signed);
  }

  /** Builds the chain from this certificate upwards. */
  private static List<X509Certificate> chain(X509Certificate own, List<X509Certificate> others) {
    var chain = new ArrayList<X509Certificate>();
    Optional<X509Certificate> next = Optional.of(own);
    while (next.isPresent()) {
      X509Certificate last = next.get();
      chain.add(last);
      next =
          others.stream()
              .filter(each -> !chain.contains(each) && hasIssued(each, last))
              .findFirst();
    }
    return chain;
  }

  private static boolean hasIssued(X509Certificate issuer, X509Certificate issued) {
    if (!issuer.getSubjectX500Principal().equals(issued.getIssuerX500Principal())) {
      return false;
    }
    try {
      issued.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException _) {
      return false;
    }
  }

  /** Omits the private key. */
  @Override
  public String toString() {
    return "CertifiedKey[" + chain.getFirst().getSubjectX500Principal() + "]";
  }
}
