package io.cusinart.log;

import io.cusinart.core.services.HealthIssue;
import io.cusinart.log.internal.client.AppendRequest;
import io.cusinart.log.internal.machine.LogFailure;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A record that a delivery to entities has rejected. In the log of failures it has five headers
 * after its own, which are a stored format. Immutable.
 *
 * @param original null if its key and headers leave no room for these; it is then only in its log
 * @param source the name of the record's {@code DeliverySource}
 * @param copy the number of the log that it was read from
 * @param entity the type, a slash, and the id if the record has one
 */
record DeadLetter(
    long offset, @Nullable CommitLogRecord original, String source, long copy, String entity) {

  private static final String ERROR = "error";
  private static final String SOURCE_OFFSET = "source-offset";
  private static final String SOURCE = "source";
  private static final String SOURCE_LOG_ID = "source-log-id";
  private static final String ENTITY = "entity";
  private static final List<String> HEADERS =
      List.of(ERROR, SOURCE_OFFSET, SOURCE, SOURCE_LOG_ID, ENTITY);

  /** Follows the other headers of a letter without its original. */
  private static final String OMITTED = "omitted";

  private static final int MAX_ERROR_CHARS = 1_000;

  CommitLogRecord toRecord(String error) {
    CommitLogRecord letter =
        (original == null ? CommitLogRecord.of(null, null) : original)
            .withHeader(ERROR, HealthIssue.oneLine(error, MAX_ERROR_CHARS))
            .withHeader(SOURCE_OFFSET, Long.toString(offset))
            .withHeader(SOURCE, source)
            .withHeader(SOURCE_LOG_ID, Long.toString(copy))
            .withHeader(ENTITY, entity);
    if (original == null) {
      return letter.withHeader(OMITTED, "the record has no room for these headers");
    }
    try {
      AppendRequest.check(RecordConversion.toMessage(letter));
      return letter;
    } catch (LogFailure _) {
      return new DeadLetter(offset, null, source, copy, entity).toRecord(error);
    }
  }

  /** Reads a letter; empty if something else has appended the record. */
  static Optional<DeadLetter> parse(CommitLogRecord letter) {
    List<String> names = letter.headers().stream().map(CommitLogRecord.Header::name).toList();
    boolean omitted = !names.isEmpty() && names.getLast().equals(OMITTED);
    int own = names.size() - HEADERS.size() - (omitted ? 1 : 0);
    if (own < 0 || !names.subList(own, own + HEADERS.size()).equals(HEADERS)) {
      return Optional.empty();
    }
    try {
      long offset = Long.parseLong(letter.header(SOURCE_OFFSET).orElseThrow());
      var original =
          new CommitLogRecord(
              offset,
              letter.key(),
              letter.value(),
              letter.headers().subList(0, own),
              letter.timestamp());
      return Optional.of(
          new DeadLetter(
              offset,
              omitted ? null : original,
              letter.header(SOURCE).orElseThrow(),
              Long.parseLong(letter.header(SOURCE_LOG_ID).orElseThrow()),
              letter.header(ENTITY).orElseThrow()));
    } catch (NumberFormatException _) {
      return Optional.empty();
    }
  }
}
