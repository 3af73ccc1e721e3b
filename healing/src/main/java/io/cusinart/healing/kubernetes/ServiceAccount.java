package io.cusinart.healing.kubernetes;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * The files of a pod's service account. Each is read when it is needed, because the kubelet rotates
 * the token.
 */
record ServiceAccount(Path directory) {

  String token() {
    return read("token", "\\p{Graph}+");
  }

  String namespace() {
    return read("namespace", KubernetesSettings.DNS_LABEL);
  }

  private String read(String file, String pattern) {
    try {
      String text = Files.readString(directory.resolve(file)).strip();
      if (!text.matches(pattern)) {
        throw unusable(file, "it is not one word of ASCII");
      }
      return text;
    } catch (IOException failed) {
      throw unusable(file, failed.getClass().getSimpleName());
    }
  }

  /** Returns a context that trusts the cluster's authorities and no others. */
  SSLContext tlsContext() {
    try (InputStream in = Files.newInputStream(directory.resolve("ca.crt"))) {
      KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
      authorities.load(null, null);
      for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
        authorities.setCertificateEntry("authority-" + authorities.size(), each);
      }
      var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(authorities);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException failed) {
      throw unusable("ca.crt", failed.getClass().getSimpleName());
    }
  }

  private RuntimeFailure unusable(String file, String why) {
    return new RuntimeFailure.Invalid(
        "%s cannot be used (%s); mount the pod's service account, or correct healing.kubernetes.credentials"
            .formatted(directory.resolve(file), why));
  }
}
