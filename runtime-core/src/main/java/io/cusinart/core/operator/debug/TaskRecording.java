package io.cusinart.core.operator.debug;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.code.CodeFile;
import io.cusinart.core.internal.blocks.RecordedResults;
import io.cusinart.core.records.RecordFormat;
import io.cusinart.core.records.RecordMappingException;
import io.cusinart.core.settings.SerializationSettings;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Everything that is needed to run a task again. Immutable by convention.
 *
 * @param shared the encoded shared values, by their ids in decimal, and the contents of the shared
 *     results, by their keys
 * @param code the classes with which the task ran
 * @param dependent whether the task needs its {@code dependencies}
 * @param dependencies null in an old file that lacks them
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record TaskRecording(
    TaskSummary summary,
    byte[] computation,
    byte[] input,
    Map<String, byte[]> shared,
    Code code,
    boolean dependent,
    @Nullable Dependencies dependencies) {

  /** The first bytes of a file. The last one is the version of the format. */
  private static final byte[] SIGNATURE = "cusinart-task\1".getBytes(UTF_8);

  /**
   * The classes of a recorded task.
   *
   * @param files the files of the shipped build; empty if the task used the worker's own classes
   * @param classHash the result of {@link #hashOf} for the computation
   */
  public record Code(List<CodeFile> files, String classHash, SerializationSettings serialization) {}

  /**
   * The data that a task had besides its computation and its input.
   *
   * @param results the shared results that it depends on
   * @param variables the names of its program's environment variables, whose values may be secrets
   * @param properties the names of its program's system properties
   * @param omittedBytes the size of the task with its shared results, if it exceeds {@code
   *     maxBytes} and was not recorded; otherwise 0
   */
  public record Dependencies(
      List<RecordedResults.Part> results,
      List<String> variables,
      List<String> properties,
      long omittedBytes,
      long maxBytes) {}

  /** Creates the recording of a task that depends on no shared result. */
  public TaskRecording(
      TaskSummary summary,
      byte[] computation,
      byte[] input,
      Map<String, byte[]> shared,
      Code code) {
    this(summary, computation, input, shared, code, false, null);
  }

  /** Returns the class that declares a lambda, or else the class itself. */
  public static Class<?> declaringClassOf(Class<?> computation) {
    return computation.isHidden() ? computation.getNestHost() : computation;
  }

  /** Returns a checksum of the class file of a computation; empty if it cannot be read. */
  public static String hashOf(Class<?> computation) {
    Class<?> type = declaringClassOf(computation);
    try (InputStream in =
        type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
      return in == null ? "" : UUID.nameUUIDFromBytes(in.readAllBytes()).toString();
    } catch (IOException _) {
      return "";
    }
  }

  /** Returns the content of a file. */
  public byte[] toBytes() {
    byte[] body = new RecordFormat<>(TaskRecording.class).encode(this).bytes();
    var crc = new CRC32();
    crc.update(body);
    return ByteBuffer.allocate(SIGNATURE.length + Long.BYTES + body.length)
        .put(SIGNATURE)
        .putLong(crc.getValue())
        .put(body)
        .array();
  }

  /**
   * Reads a file.
   *
   * @throws RuntimeFailure.Invalid if it cannot be read or is not a recording
   */
  public static TaskRecording read(Path file) {
    try (var in = new DataInputStream(Files.newInputStream(file))) {
      if (!Arrays.equals(in.readNBytes(SIGNATURE.length), SIGNATURE)) {
        throw new IOException("it is not a task file of this version");
      }
      long expected = in.readLong();
      byte[] body = in.readAllBytes();
      var crc = new CRC32();
      crc.update(body);
      if (crc.getValue() != expected) {
        throw new IOException("it is truncated or damaged");
      }
      return new RecordFormat<>(TaskRecording.class).decode(body);
    } catch (IOException | RecordMappingException failed) {
      String why =
          switch (failed) {
            case NoSuchFileException _ -> "there is no such file";
            case EOFException _ -> "it is truncated or damaged";
            default -> String.valueOf(failed.getMessage());
          };
      throw new RuntimeFailure.Invalid(
          "%s cannot be read: %s; fetch it with `cusinart replay TASK --out FILE`"
              .formatted(file, why));
    }
  }
}
