package io.cusinart.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.dataflow.Dataset;
import io.cusinart.files.internal.directory.ObjectNames;
import io.cusinart.files.internal.directory.RefusedException;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Writes a partition of a dataset as one object, and yields its key. Immutable.
 *
 * @param <T> type of the elements
 */
record PartWriter<T>(String bucket, String prefix, PartFormat<T> format)
    implements Dataset.PartitionFunction<T, Stream<String>> {

  private static final String PART = "part-";
  private static final Pattern NAME = Pattern.compile(PART + "[0-9]{5,}");

  /** Checks the names, so that a mistake is reported before anything is computed. */
  PartWriter {
    try {
      ObjectNames.checkBucket(bucket);
      ObjectNames.checkKey(keyOf(prefix, 0));
    } catch (RefusedException refused) {
      throw refused.toFailure();
    }
  }

  private static String keyOf(String prefix, int index) {
    return String.format(Locale.ROOT, "%s%s%05d", prefix, PART, index);
  }

  @Override
  public Stream<String> apply(int index, Stream<T> elements, TaskContext task) throws IOException {
    ObjectStore store = task.service(ObjectStore.class);
    String key = keyOf(prefix, index);
    store.createBucket(bucket);
    try (ObjectWriter object = store.create(bucket, key)) {
      // Unlike the charset, its encoder reports invalid text instead of writing a question mark.
      var text = new BufferedWriter(new OutputStreamWriter(object, UTF_8.newEncoder()));
      format.write(elements, text);
      text.flush();
      checkNotCancelled(task);
      object.commit();
    } catch (CharacterCodingException _) {
      throw notUnicode(key);
    } catch (UncheckedIOException failed) {
      throw failed.getCause() instanceof CharacterCodingException ? notUnicode(key) : failed;
    }
    return Stream.of(key);
  }

  private RuntimeFailure notUnicode(String key) {
    return new RuntimeFailure.Invalid(
        "the text for [%s/%s] has half of a surrogate pair, which UTF-8 cannot encode; cut strings between code points"
            .formatted(bucket, key));
  }

  /** An attempt that was given up must not change what a later write has stored. */
  private static void checkNotCancelled(TaskContext task) {
    if (task.cancelled()) {
      throw new CancellationException("the write of the dataset was cancelled");
    }
  }

  /** Gives all keys the same group. */
  record SameGroup() implements Dataset.Mapper<String, Boolean> {
    @Override
    public Boolean apply(String key) {
      return true;
    }
  }

  /** Deletes the parts of earlier writes that were not replaced, and returns the written keys. */
  record Cleanup(String bucket, String prefix)
      implements Dataset.PartitionFunction<Map.Entry<Boolean, List<String>>, List<String>> {
    @Override
    public List<String> apply(
        int index, Stream<Map.Entry<Boolean, List<String>>> groups, TaskContext task) {
      List<String> keys = groups.flatMap(each -> each.getValue().stream()).toList();
      Set<String> written = Set.copyOf(keys);
      ObjectStore store = task.service(ObjectStore.class);
      for (ObjectInfo each : store.list(bucket, prefix + PART)) {
        if (!written.contains(each.key())
            && NAME.matcher(each.key().substring(prefix.length())).matches()) {
          checkNotCancelled(task);
          store.delete(bucket, each.key());
        }
      }
      return keys;
    }
  }
}
