package io.cusinart.core.protocol;

import io.cusinart.api.Outcome;
import io.cusinart.api.Priority;
import io.cusinart.api.TaskId;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.protocol.Request.Elements;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.serialization.Payload;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Samples of every kind of request and reply on a channel, and of their optional fields. The name
 * of a sample is its kind, followed by its variant. Existing samples never change, because their
 * golden bytes are what older nodes write.
 */
final class TaskSamples {

  private static final AttemptKey KEY = new AttemptKey(new TaskId(-2, 300), 3, 5);
  private static final Reply.Timing TIMING = new Reply.Timing(7, 8);

  private TaskSamples() {}

  private static Payload payload(int... content) {
    byte[] bytes = new byte[content.length];
    for (int i = 0; i < content.length; i++) {
      bytes[i] = (byte) content[i];
    }
    return new Payload(bytes);
  }

  private static Request.RunTask task(Priority priority) {
    return new Request.RunTask(KEY, 4, 5, false, priority, payload(1), payload(2), null, 0, null);
  }

  private static Request.RunTask withContext() {
    Origin origin =
        Origin.NONE.withHeaders(Map.of("b", "é", "a", "")).withExceptions(List.of("s.*", "t.E"));
    return new Request.RunTask(
        KEY, 4, 5, false, Priority.NORMAL, payload(1), payload(2), null, 0, origin);
  }

  static Map<String, Request> requests() {
    Map<String, Request> samples = new LinkedHashMap<>();
    samples.put(
        "Order",
        new Request.RunTask(
            KEY, 4, 5, true, Priority.NORMAL, payload(1, 2), payload(255), null, 0, null));
    samples.put(
        "Order/nested",
        new Request.RunTask(
            KEY, 4, 5, true, Priority.NORMAL, payload(1, 2), payload(255), null, 300, null));
    samples.put(
        "Order/bundle",
        new Request.RunTask(
            KEY,
            4,
            5,
            false,
            Priority.NORMAL,
            payload(1),
            payload(2),
            new Elements(2, List.of(3, 300)),
            0,
            null));
    for (Priority each : Priority.values()) {
      samples.put("Order/" + each.name().toLowerCase(Locale.ROOT), task(each));
    }
    samples.put("Order/memory", Orders.declaring(300, task(Priority.NORMAL)));
    samples.put("Order/context", withContext());
    samples.put("Cancel", new Request.Cancel(KEY));
    samples.put("Recall", new Request.Recall(KEY));
    samples.put("Locate", new Request.Locate(KEY, true));
    samples.put("Backlog", new Request.Backlog(KEY, 300));
    samples.put(
        "Inquiry", new Request.StatusQuery(List.of(KEY, new AttemptKey(new TaskId(1, 0), 1, -1))));
    return samples;
  }

  static Map<String, Reply> replies() {
    Map<String, Reply> samples = new LinkedHashMap<>();
    var load = new LoadReport(9, 2, 0.5, 10, 11, 12, 13, 14, 15, 16, 0, null);
    samples.put("Completed", new Reply.Completed(KEY, payload(6), TIMING, load));
    var timing = new Reply.Timing(7, 8, 6, 0);
    var stuck = new LoadReport(0, 2, 0, 0, 0, 0, 0, 0, 0, 0, 3, null);
    samples.put("Completed/measured", new Reply.Completed(KEY, payload(6), timing, stuck));
    var waited = new Reply.Timing(7, 1_000, 6, 900);
    samples.put("Completed/waited", new Reply.Completed(KEY, payload(6), waited, null));
    samples.put("Threw", new Reply.Threw(KEY, "T", "é", "at", TIMING));
    var objects = new Reply.Threw(KEY, "T", "m", "at", TIMING, 1, payload(3, 4), true);
    samples.put("Threw/objects", objects);
    var flawed = new Reply.Results(0, 1, payload(0), List.of(objects.flaw()));
    samples.put("Partial/objects", new Reply.Partial(KEY, flawed, TIMING));
    samples.put("Unusable", new Reply.Unusable(KEY, "no"));
    samples.put("Foreign", new Reply.Foreign(KEY, -5, "no"));
    for (Outcome.Reason each : Outcome.Reason.values()) {
      samples.put(
          "Refused/" + each.name().toLowerCase(Locale.ROOT),
          new Reply.Refused(KEY, each, "d", Duration.ofNanos(129)));
    }
    samples.put("GivenUp", new Reply.GivenUp(KEY, true));
    samples.put("Missing", new Reply.Missing(KEY));
    samples.put("Recalled", new Reply.Recalled(KEY, 3));
    samples.put(
        "Capacity", new Reply.Capacity(KEY, new Reply.Pool(2, 0, 1), new Reply.Pool(256, 255, 0)));
    samples.put("Located", new Reply.Located(KEY, 3, true, 5_000, "Shop.price(Shop.java:17)"));
    samples.put("HeapWarning", new Reply.HeapWarning(KEY, true, true));
    samples.put("Reported", new Reply.Reported(KEY, 0.25, "half"));
    var results = new Reply.Results(1, 2, payload(1, 9, 0), List.of(new Reply.Flaw("T", "m", "s")));
    samples.put("Partial", new Reply.Partial(KEY, results, TIMING));
    var last = new Reply.Results(0, 1, payload(1, 9), List.of());
    samples.put("Finished", new Reply.Finished(KEY, last, TIMING, null));
    samples.put("Finished/loaded", new Reply.Finished(KEY, results, TIMING, load));
    StateToken writes = StateToken.of(5, 300).merge(StateToken.of(-2, 1));
    samples.put(
        "Partial/writes", new Reply.WithWrites(new Reply.Partial(KEY, results, TIMING), writes));
    return samples;
  }
}
