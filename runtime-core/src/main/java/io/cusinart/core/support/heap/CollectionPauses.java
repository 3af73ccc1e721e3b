package io.cusinart.core.support.heap;

import com.sun.management.GarbageCollectionNotificationInfo;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import javax.management.ListenerNotFoundException;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;
import javax.management.openmbean.CompositeData;

/**
 * Reports the garbage collections that have paused this JVM for long. Thread-safe. It listens to
 * the JVM's notifications, and so costs nothing between collections.
 */
public final class CollectionPauses implements AutoCloseable {

  /**
   * A pause of all threads. Immutable.
   *
   * @param collector the JVM's name for the collector of one generation
   * @param cause the JVM's reason for the collection
   */
  public record Pause(String collector, String cause, Duration duration) {

    /** Returns one line for operators. */
    public String describe() {
      return String.format(
          Locale.ROOT,
          "%s paused the node for %.1f s (%s, %s); %s",
          family(),
          duration.toMillis() / 1e3,
          collector,
          cause,
          collector.startsWith("ZGC")
              ? "give the node more CPU time"
              : "keep fewer objects, or use -XX:+UseZGC");
    }

    private String family() {
      return switch (collector.split(" ", -1)[0]) {
        case "Copy", "MarkSweepCompact" -> "the serial garbage collector";
        case "PS" -> "the parallel garbage collector";
        case "G1" -> "the G1 garbage collector";
        case "ZGC" -> "the Z garbage collector";
        default -> "the garbage collector";
      };
    }
  }

  // The cycles of ZGC and Shenandoah run beside the program. Other beans report their pauses.
  private final List<NotificationEmitter> collectors =
      ManagementFactory.getGarbageCollectorMXBeans().stream()
          .filter(each -> !each.getName().endsWith("Cycles"))
          .filter(NotificationEmitter.class::isInstance)
          .map(NotificationEmitter.class::cast)
          .toList();

  private final NotificationListener listener;

  private CollectionPauses(Duration threshold, Consumer<Pause> onPause) {
    this.listener = (notification, _) -> report(notification, threshold, onPause);
  }

  /** Starts to report each pause of at least this duration, on a thread of the JVM. */
  public static CollectionPauses watch(Duration threshold, Consumer<Pause> onPause) {
    var pauses = new CollectionPauses(threshold, onPause);
    pauses.collectors.forEach(each -> each.addNotificationListener(pauses.listener, null, null));
    return pauses;
  }

  private static void report(
      Notification notification, Duration threshold, Consumer<Pause> onPause) {
    if (notification.getUserData() instanceof CompositeData data) {
      var info = GarbageCollectionNotificationInfo.from(data);
      Duration duration = Duration.ofMillis(info.getGcInfo().getDuration());
      if (duration.compareTo(threshold) >= 0) {
        onPause.accept(new Pause(info.getGcName(), info.getGcCause(), duration));
      }
    }
  }

  /** Stops the reports. Idempotent. */
  @Override
  public void close() {
    for (NotificationEmitter collector : collectors) {
      try {
        collector.removeNotificationListener(listener);
      } catch (ListenerNotFoundException _) {
        // An earlier call has removed it.
      }
    }
  }
}
