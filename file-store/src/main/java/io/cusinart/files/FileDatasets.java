package io.cusinart.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.dataflow.Dataset;
import java.nio.charset.Charset;
import java.util.List;
import java.util.stream.Stream;

/**
 * The file store as the source and the sink of a {@link Dataset}. Stateless.
 *
 * <p>Each split is one partition, which is read where it is stored if possible. Each partition is
 * written as one object, with the key {@code PREFIXpart-00000}, {@code PREFIXpart-00001} and so on.
 * An object is replaced atomically, so a task that runs twice leaves one copy. When all are
 * written, the other parts with this prefix are deleted. A write that has failed may therefore
 * leave parts of an earlier write beside its own, until it is repeated. Do not write to objects
 * that the dataset reads.
 */
public final class FileDatasets {

  private FileDatasets() {}

  /** Returns the lines of UTF-8 text, as {@link ObjectStore#lines(Split)} reads them. */
  public static Dataset<String> lines(ExecutionEngine engine, List<Split> splits) {
    return lines(engine, splits, UTF_8);
  }

  /** Returns the lines of text, as {@link ObjectStore#lines(Split, Charset)} reads them. */
  public static Dataset<String> lines(ExecutionEngine engine, List<Split> splits, Charset charset) {
    return Dataset.read(engine, splits, new LineReader(charset.name()));
  }

  /** Returns the records of CSV tables with {@link CsvOptions#DEFAULT}. */
  public static Dataset<CsvRecord> records(ExecutionEngine engine, List<Split> splits) {
    return records(engine, splits, CsvOptions.DEFAULT);
  }

  /**
   * Returns the records of CSV tables, as {@link ObjectStore#records(Split, CsvOptions)} reads
   * them. Each table is read by one task.
   */
  public static Dataset<CsvRecord> records(
      ExecutionEngine engine, List<Split> splits, CsvOptions options) {
    return Dataset.read(engine, splits, new RecordReader(requireNonNull(options, "options")));
  }

  /**
   * Writes each element and a line feed in UTF-8. Creates the bucket if necessary. Blocks.
   *
   * @return the keys of the objects, in the order of the partitions
   * @throws RuntimeFailure.Invalid if the bucket or the prefix is not a valid name
   */
  public static List<String> write(Dataset<String> lines, String bucket, String prefix) {
    return write(lines, new PartWriter<>(bucket, prefix, new PartFormat.Lines()));
  }

  /**
   * Writes each element as a CSV record (RFC 4180) in UTF-8, with commas and CRLF. Creates the
   * bucket if necessary. Blocks.
   *
   * @param rows the fields of each record, as many as the header has names
   * @param header the first record of each object; empty for a table without one
   * @return the keys of the objects, in the order of the partitions
   * @throws RuntimeFailure.Invalid if the bucket or the prefix is not a valid name
   */
  public static List<String> writeRecords(
      Dataset<List<String>> rows, List<String> header, String bucket, String prefix) {
    return write(rows, new PartWriter<>(bucket, prefix, new PartFormat.Csv(List.copyOf(header))));
  }

  /** Gathers the keys in one task, which runs after all writers and deletes the other parts. */
  private static <T> List<String> write(Dataset<T> elements, PartWriter<T> writer) {
    return elements
        .mapPartitions(writer)
        .withShufflePartitions(1)
        .groupBy(new PartWriter.SameGroup())
        .collectPartitions(new PartWriter.Cleanup(writer.bucket(), writer.prefix()))
        .getFirst();
  }

  private record LineReader(String charset)
      implements DistributedComputation<Split, Stream<String>> {
    @Override
    public Stream<String> execute(Split split, TaskContext task) {
      return task.service(ObjectStore.class).lines(split, Charset.forName(charset));
    }
  }

  private record RecordReader(CsvOptions options)
      implements DistributedComputation<Split, Stream<CsvRecord>> {
    @Override
    public Stream<CsvRecord> execute(Split split, TaskContext task) {
      return task.service(ObjectStore.class).records(split, options);
    }
  }
}
