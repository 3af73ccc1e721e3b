package io.cusinart.core.transport.artery;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The TLS engine of an inbound connection of Artery. It reports the end of the handshake and
 * rejects frames that are too long. Not thread-safe.
 */
final class ArteryEngine extends SSLEngine {

  /** Receives the outcome of the handshake. */
  interface Listener {

    /** Called when the handshake is complete: the peer has a certificate of this cluster. */
    void onHandshakeDone(ArteryEngine engine);

    /** Called when the connection is rejected and closed. */
    void onRejected(ArteryEngine engine, SSLException why);
  }

  private final SSLEngine engine;
  private final ArteryFrameGuard frameGuard;
  private final Listener listener;

  ArteryEngine(SSLEngine engine, ArteryFrameGuard frameGuard, Listener listener) {
    this.engine = engine;
    this.frameGuard = frameGuard;
    this.listener = listener;
  }

  @Override
  public SSLEngineResult wrap(ByteBuffer[] sources, int offset, int length, ByteBuffer target)
      throws SSLException {
    return notifyIfDone(engine.wrap(sources, offset, length, target));
  }

  @Override
  public SSLEngineResult unwrap(ByteBuffer source, ByteBuffer[] targets, int offset, int length)
      throws SSLException {
    int[] starts = new int[length];
    for (int i = 0; i < length; i++) {
      starts[i] = targets[offset + i].position();
    }
    try {
      SSLEngineResult result = notifyIfDone(engine.unwrap(source, targets, offset, length));
      for (int i = 0; i < length; i++) {
        ByteBuffer target = targets[offset + i];
        frameGuard.read(target.duplicate().limit(target.position()).position(starts[i]));
      }
      return result;
    } catch (SSLException onRejected) {
      listener.onRejected(this, onRejected);
      throw onRejected;
    }
  }

  private SSLEngineResult notifyIfDone(SSLEngineResult result) {
    if (result.getHandshakeStatus() == HandshakeStatus.FINISHED) {
      listener.onHandshakeDone(this);
    }
    return result;
  }

  @Override
  public @Nullable Runnable getDelegatedTask() {
    return engine.getDelegatedTask();
  }

  @Override
  public void closeInbound() throws SSLException {
    engine.closeInbound();
  }

  @Override
  public boolean isInboundDone() {
    return engine.isInboundDone();
  }

  @Override
  public void closeOutbound() {
    engine.closeOutbound();
  }

  @Override
  public boolean isOutboundDone() {
    return engine.isOutboundDone();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return engine.getSupportedCipherSuites();
  }

  @Override
  public String[] getEnabledCipherSuites() {
    return engine.getEnabledCipherSuites();
  }

  @Override
  public void setEnabledCipherSuites(String[] suites) {
    engine.setEnabledCipherSuites(suites);
  }

  @Override
  public String[] getSupportedProtocols() {
    return engine.getSupportedProtocols();
  }

  @Override
  public String[] getEnabledProtocols() {
    return engine.getEnabledProtocols();
  }

  @Override
  public void setEnabledProtocols(String[] protocols) {
    engine.setEnabledProtocols(protocols);
  }

  @Override
  public SSLSession getSession() {
    return engine.getSession();
  }

  @Override
  public void beginHandshake() throws SSLException {
    engine.beginHandshake();
  }

  @Override
  public HandshakeStatus getHandshakeStatus() {
    return engine.getHandshakeStatus();
  }

  @Override
  public void setUseClientMode(boolean mode) {
    engine.setUseClientMode(mode);
  }

  @Override
  public boolean getUseClientMode() {
    return engine.getUseClientMode();
  }

  @Override
  public void setNeedClientAuth(boolean need) {
    engine.setNeedClientAuth(need);
  }

  @Override
  public boolean getNeedClientAuth() {
    return engine.getNeedClientAuth();
  }

  @Override
  public void setWantClientAuth(boolean want) {
    engine.setWantClientAuth(want);
  }

  @Override
  public boolean getWantClientAuth() {
    return engine.getWantClientAuth();
  }

  @Override
  public void setEnableSessionCreation(boolean flag) {
    engine.setEnableSessionCreation(flag);
  }

  @Override
  public boolean getEnableSessionCreation() {
    return engine.getEnableSessionCreation();
  }
}
