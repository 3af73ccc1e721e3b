package io.cusinart.cli.hosts;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

/**
 * The program that {@code host.sh} runs with a node's Java before the node is started or restarted.
 * It tries only what every node needs, and opens no port, because the old node may still run.
 */
final class RuntimeTrial {

  private static final List<String> MODULES =
      List.of(
          "java.logging",
          "java.naming",
          "java.sql",
          "jdk.management",
          "jdk.net",
          "jdk.unsupported");

  private static final String PROTOCOL = "TLSv1.3";

  private RuntimeTrial() {}

  /** Exits with a status other than 0, and prints the reason, if this JVM cannot run a node. */
  public static void main(String[] args) throws GeneralSecurityException, SSLException {
    List<String> missing =
        MODULES.stream().filter(name -> ModuleLayer.boot().findModule(name).isEmpty()).toList();
    if (!missing.isEmpty()) {
      System.err.println("missing modules: " + String.join(", ", missing));
      System.exit(1);
    }
    beginHandshake();
    // An agent may have started threads.
    System.exit(0);
  }

  /** Loads the security configuration and its providers, but like a node no default trust store. */
  private static void beginHandshake() throws GeneralSecurityException, SSLException {
    var _ = CertificateFactory.getInstance("X.509");
    SSLContext context = SSLContext.getInstance(PROTOCOL);
    context.init(new KeyManager[0], new TrustManager[0], null);
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(true);
    engine.setEnabledProtocols(new String[] {PROTOCOL});
    var _ =
        engine.wrap(
            ByteBuffer.allocate(0), ByteBuffer.allocate(engine.getSession().getPacketBufferSize()));
  }
}
