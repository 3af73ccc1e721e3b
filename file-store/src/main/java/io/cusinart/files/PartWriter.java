package io.cusinart.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.dataflow.Dataset;
import io.cusinart.files.internal.directory.ObjectNames;
import io.cusinart.files.internal.directory.PartNames;
import io.cusinart.files.internal.directory.RefusedException;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;

/**
 * Writes a partition of a dataset as one object, and yields its key. Programs of earlier versions
 * send this record and its nested ones, so their components must not change. Immutable.
 *
 * @param <T> type of the elements
 */
record PartWriter<T>(String bucket, String prefix, PartFormat<T> format)
    implements Dataset.PartitionFunction<T, Stream<String>> {

  /** Checks the names, so that a mistake is reported before anything is computed. */
  PartWriter {
    try {
      ObjectNames.checkBucket(bucket);
      ObjectNames.checkKey(new PartNames(prefix).keyOf(0));
    } catch (RefusedException refused) {
      throw refused.toFailure();
    }
  }

  @Override
  public Stream<String> apply(int index, Stream<T> elements, TaskContext task) throws IOException {
    ObjectStore store = task.service(ObjectStore.class);
    String key = new PartNames(prefix).keyOf(index);
    store.createBucket(bucket);
    var _ = store.write(bucket, key, object -> encode(index, elements, object, task));
    return Stream.of(key);
  }

  /** Writes all bytes of a partition, and leaves the stream open. */
  void encode(int index, Stream<T> elements, OutputStream target, TaskContext task)
      throws IOException {
    String key = new PartNames(prefix).keyOf(index);
    try {
      // Unlike the charset, its encoder reports invalid text instead of writing a question mark.
      var text = new BufferedWriter(new OutputStreamWriter(target, UTF_8.newEncoder()));
      format.write(elements, text);
      text.flush();
    } catch (CharacterCodingException _) {
      throw notUnicode(key);
    } catch (UncheckedIOException failed) {
      throw failed.getCause() instanceof CharacterCodingException ? notUnicode(key) : failed;
    }
    checkNotCancelled(task);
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
      var names = new PartNames(prefix);
      for (ObjectInfo each : store.list(bucket, names.stem())) {
        if (!written.contains(each.key()) && names.matches(each.key())) {
          checkNotCancelled(task);
          store.delete(bucket, each.key());
        }
      }
      return keys;
    }
  }
}
