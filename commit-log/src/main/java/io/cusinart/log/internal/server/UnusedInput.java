package io.cusinart.log.internal.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.machine.LogStateMachine;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parameters and fields of one request that its route does not use. Those that could change
 * what the request means are refused with a {@link LogFailure}, and the others are named in a
 * warning. Not thread-safe.
 */
final class UnusedInput {

  /** Names by which this interface, or that of another log, selects a log. */
  private static final Set<String> LOG_NAMES = Set.of("log", "logname", "topic", "stream", "queue");

  /** Names that select records or a group. */
  private static final Set<String> POSITION_NAMES =
      wordsOf("logid partition group groupid offset from start since after before to limit");

  /** Names whose values an append would lose. */
  private static final Set<String> CONTENT_NAMES =
      wordsOf(
          "record records value values key header headers timestamp producer producerid sequence seq");

  /** Names that are content for a record without {@code value}, and may be notes otherwise. */
  private static final Set<String> TEXT_NAMES = Set.of("text", "keytext");

  private static final Set<String> EMPTY_VALUES = Set.of("", "0", "false", "null", "[]", "{}");
  private static final int MAX_NAMES = 8;

  /** The effect of a request, which decides what may be ignored. */
  enum Effect {
    /** It reads, or commits an offset. */
    POSITION,
    APPEND,
    /** It may delete records or a group, so only a name like {@code _x} or pretty is ignored. */
    DELETION
  }

  private final Effect effect;
  private final List<String> targets;
  private final Set<String> ignored = new LinkedHashSet<>();
  private final Set<String> notes = new LinkedHashSet<>();
  private final Map<String, LogFailure> possibleLogs = new LinkedHashMap<>();
  private @Nullable LogFailure misplacedText;

  /**
   * Begins the check of a request.
   *
   * @param targets the log, and the group or offset, that the request selects. An unused value may
   *     repeat one of them
   */
  UnusedInput(Effect effect, String... targets) {
    this.effect = effect;
    this.targets = List.of(targets);
  }

  private static Set<String> wordsOf(String text) {
    return Set.of(text.split(" "));
  }

  /** Checks all parameters but these. */
  UnusedInput addParameters(Map<String, String> parameters, String... used) {
    parameters.forEach((name, value) -> {
      if (!List.of(used).contains(name)) {
        add("parameter", name, value, used);
      }
    });
    return this;
  }

  /** Checks all fields but these, whatever their case. */
  UnusedInput addFields(JsonRequest object, String... used) {
    for (Map.Entry<String, JsonNode> each : object.fields().properties()) {
      if (Stream.of(used).noneMatch(each.getKey()::equalsIgnoreCase)) {
        JsonNode value = each.getValue();
        add("field", each.getKey(), value.isTextual() ? value.asText() : value.toString(), used);
      }
    }
    return this;
  }

  /** Checks the body of a route that takes none. */
  UnusedInput addBody(byte[] body) {
    String text = new String(body, UTF_8).strip();
    if (EMPTY_VALUES.contains(text)) {
      return this;
    }
    try {
      return addFields(JsonRequest.parse(body));
    } catch (LogFailure refused) {
      throw Code.INVALID_ARGUMENT.failure("this route takes no body: %s", refused.getMessage());
    }
  }

  /** Names those of these fields that are present in the warning, without a check. */
  UnusedInput ignore(JsonRequest object, String... fields) {
    Stream.of(fields).filter(object::has).forEach(each -> remember("field", each));
    return this;
  }

  /** Adds a sentence in ASCII to the warning, about input that may have been misunderstood. */
  void addNote(String note) {
    notes.add(note);
  }

  /** Refuses the request if a text field or parameter has been ignored so far. */
  void refuseMisplacedText() {
    if (misplacedText != null) {
      throw misplacedText;
    }
  }

  private void add(String kind, String name, String value, String[] used) {
    String key = name.toLowerCase(Locale.ROOT).replace("_", "").replace("-", "");
    boolean agrees = targets.contains(value);
    boolean misleading =
        LOG_NAMES.contains(key)
            || POSITION_NAMES.contains(key)
            || (effect == Effect.APPEND && CONTENT_NAMES.contains(key));
    boolean refused =
        effect == Effect.DELETION
            ? misleading || !(name.startsWith("_") || key.equals("pretty"))
            : misleading && !EMPTY_VALUES.contains(value);
    if (refused && !agrees) {
      throw LOG_NAMES.contains(key) ? namesLog(kind, name) : unknown(kind, name, used);
    }
    if (TEXT_NAMES.contains(key) && !agrees && !EMPTY_VALUES.contains(value)) {
      misplacedText = unknown(kind, name, used);
    }
    remember(kind, name);
    if (!agrees && LogStateMachine.isName(value) && possibleLogs.size() < MAX_NAMES) {
      possibleLogs.putIfAbsent(value, namesLog(kind, name));
    }
  }

  private void remember(String kind, String name) {
    if (ignored.size() < MAX_NAMES) {
      // The warning is sent in a header.
      ignored.add(kind + " " + HealthIssue.oneLine(name, 40).replaceAll("[^\\w.-]", "?"));
    }
  }

  private static LogFailure namesLog(String kind, String name) {
    return Code.INVALID_ARGUMENT.failure(
        "the %s [%s] does not select a log here; name the log in the path, as in /logs/NAME/records",
        kind, HealthIssue.oneLine(name, 60));
  }

  private static LogFailure unknown(String kind, String name, String[] used) {
    return Code.INVALID_ARGUMENT.failure(
        "the %s [%s] is unknown here; %s",
        kind,
        HealthIssue.oneLine(name, 60),
        used.length == 0 ? "leave it out" : "use " + String.join(", ", used));
  }

  /**
   * Returns the first ignored values that are valid names, each with its refusal if it is a log.
   */
  Map<String, LogFailure> possibleLogs() {
    return possibleLogs;
  }

  /**
   * Returns the names of the first parameters and fields that were ignored, and the notes, in
   * ASCII.
   */
  Optional<String> warning() {
    Stream<String> names =
        ignored.isEmpty() ? Stream.empty() : Stream.of("ignored: " + String.join(", ", ignored));
    return Stream.concat(names, notes.stream()).reduce((before, next) -> before + ". " + next);
  }
}
