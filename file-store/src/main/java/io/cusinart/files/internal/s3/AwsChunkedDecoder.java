package io.cusinart.files.internal.s3;

import io.cusinart.files.internal.directory.ETags;
import java.security.MessageDigest;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Removes the framing of {@code aws-chunked} from a body, and verifies the signatures of its chunks
 * and of its trailer. Not thread-safe.
 */
final class AwsChunkedDecoder {

  private static final Pattern CHUNK_HEAD =
      Pattern.compile("([0-9a-fA-F]{1,15})(?:;chunk-signature=([0-9a-f]{64}))?");
  private static final String TRAILER_SIGNATURE = "x-amz-trailer-signature";
  private static final int MAX_LINE_CHARS = 256;
  private static final int MAX_TRAILER_LINES = 16;

  private final Supplier<byte[]> source;
  private final Optional<SignatureV4> signature;
  private final MessageDigest hash = ETags.digest("SHA-256");
  private byte[] buffer = {};
  private int position;

  /**
   * Creates a decoder.
   *
   * @param source returns the next bytes, which are empty at the end
   * @param signature the signature of the request, if the chunks are signed
   */
  AwsChunkedDecoder(Supplier<byte[]> source, Optional<SignatureV4> signature) {
    this.source = source;
    this.signature = signature;
  }

  /** Passes the content to a sink, and returns the trailer. */
  Map<String, String> decode(BodyDigest.Sink sink) {
    long size;
    do {
      Matcher head = CHUNK_HEAD.matcher(readLine().orElse(""));
      if (!head.matches()) {
        throw S3Exception.incomplete("a chunk of the body has no valid size");
      }
      size = Long.parseLong(head.group(1), 16);
      copy(size, sink);
      String given = Objects.requireNonNullElse(head.group(2), "");
      signature.ifPresent(each -> each.verifyChunk(hash.digest(), given));
      if (size > 0 && !readLine().equals(Optional.of(""))) {
        throw S3Exception.incomplete("a chunk of the body does not have its declared size");
      }
    } while (size > 0);
    return readTrailer();
  }

  private void copy(long size, BodyDigest.Sink sink) {
    for (long left = size; left > 0; ) {
      if (!fill()) {
        throw S3Exception.incomplete("the body ends within a chunk");
      }
      int count = (int) Math.min(left, buffer.length - position);
      if (signature.isPresent()) {
        hash.update(buffer, position, count);
      }
      sink.update(buffer, position, count);
      position += count;
      left -= count;
    }
  }

  private Map<String, String> readTrailer() {
    var fields = new TreeMap<String, String>();
    int lines = 0;
    for (Optional<String> line = readLine(); line.isPresent(); line = readLine()) {
      String[] parts = line.get().split(":", 2);
      if (++lines > MAX_TRAILER_LINES || (parts.length < 2 && !parts[0].isEmpty())) {
        throw S3Exception.incomplete("the trailer of the body is malformed");
      } else if (parts.length == 2) {
        fields.put(parts[0].toLowerCase(Locale.ROOT), parts[1].strip());
      }
    }
    String given = Objects.requireNonNullElse(fields.remove(TRAILER_SIGNATURE), "");
    if (!fields.isEmpty()) {
      var signed = new StringBuilder();
      fields.forEach((name, value) -> signed.append(name).append(':').append(value).append('\n'));
      signature.ifPresent(each -> each.verifyTrailer(signed.toString(), given));
    }
    return fields;
  }

  /** Reads a line without its end; empty at the end of the body. */
  private Optional<String> readLine() {
    if (!fill()) {
      return Optional.empty();
    }
    var line = new StringBuilder();
    for (byte next; fill() && (next = buffer[position++]) != '\n'; ) {
      if (line.append((char) Byte.toUnsignedInt(next)).length() > MAX_LINE_CHARS) {
        throw S3Exception.incomplete("the body is not in the format aws-chunked");
      }
    }
    return Optional.of(line.toString().stripTrailing());
  }

  private boolean fill() {
    if (position == buffer.length) {
      buffer = source.get();
      position = 0;
    }
    return position < buffer.length;
  }
}
