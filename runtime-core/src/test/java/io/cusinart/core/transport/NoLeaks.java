package io.cusinart.core.transport;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Fails a test class that leaks a buffer of Netty. */
final class NoLeaks implements BeforeAllCallback, AfterAllCallback {

  private static final List<String> LEAKS = new CopyOnWriteArrayList<>();

  @Override
  public void beforeAll(ExtensionContext context) {
    startDetection();
  }

  @Override
  public void afterAll(ExtensionContext context) {
    List<String> leaks = takeLeaks();
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    assertThat(leaks).isEmpty();
  }

  private static void startDetection() {
    // If every buffer is sampled (see the pom), SIMPLE finds as much as PARANOID and is faster.
    ResourceLeakDetector.setLevel(
        Integer.getInteger("io.netty.leakDetection.samplingInterval", 128) == 1
            ? ResourceLeakDetector.Level.SIMPLE
            : ResourceLeakDetector.Level.PARANOID);
    var logger = (Logger) LoggerFactory.getLogger(ResourceLeakDetector.class);
    if (logger.getAppender("leaks") == null) {
      var appender =
          new AppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
              LEAKS.add(event.getFormattedMessage());
            }
          };
      appender.setName("leaks");
      appender.setContext(logger.getLoggerContext());
      appender.start();
      logger.addAppender(appender);
    }
  }

  /**
   * Returns the leaks since the last call. Netty reports a leak when another buffer is allocated.
   */
  static List<String> takeLeaks() {
    for (int i = 0; i < 5; i++) {
      collectGarbage();
      ByteBufAllocator.DEFAULT.directBuffer(1).release();
    }
    var leaks = List.copyOf(LEAKS);
    LEAKS.clear();
    return leaks;
  }

  /**
   * Collects garbage and waits until the JVM's reference handler thread enqueues a marker. That
   * thread enqueues the references of one collection in no fixed order, so only the next call
   * guarantees that all of them are enqueued.
   */
  private static void collectGarbage() {
    var queue = new ReferenceQueue<Object>();
    var marker = new WeakReference<>(new Object(), queue);
    System.gc();
    try {
      assertThat(queue.remove(60_000))
          .withFailMessage(
              "No garbage was collected within 60 s; remove -XX:+DisableExplicitGC if it is set")
          .isSameAs(marker);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("Interrupted while waiting for the garbage collector", e);
    }
  }
}
