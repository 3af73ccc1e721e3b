package io.cusinart.cli.logging;

import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.cusinart.core.services.HealthIssue;
import java.util.SortedMap;
import java.util.TreeMap;

/** Formats the MDC of a log event, such as a task's trace id, for the end of a line. Stateless. */
final class MdcConverter extends ClassicConverter {

  private static final int MAX_ENTRY_CHARS = 200;

  /** Returns the entries of an event's MDC, except those that Pekko adds to its own events. */
  static SortedMap<String, String> entriesOf(ILoggingEvent event) {
    var entries = new TreeMap<String, String>();
    event
        .getMDCPropertyMap()
        .forEach((key, value) -> {
          if (value != null && !isOfPekko(key)) {
            entries.put(key, value);
          }
        });
    return entries;
  }

  private static boolean isOfPekko(String key) {
    return key.startsWith("pekko") || key.equals("sourceThread") || key.equals("sourceActorSystem");
  }

  @Override
  public String convert(ILoggingEvent event) {
    var text = new StringBuilder();
    entriesOf(event)
        .forEach((key, value) ->
            text.append(' ').append(HealthIssue.oneLine(key + "=" + value, MAX_ENTRY_CHARS)));
    return text.toString();
  }
}
