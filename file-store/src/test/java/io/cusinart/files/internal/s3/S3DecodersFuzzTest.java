package io.cusinart.files.internal.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Fuzz;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Malformed signatures, bodies and documents. {@link S3PortTest} sends whole requests. */
final class S3DecodersFuzzTest {

  private static final int INPUTS = 5_000;
  private static final Instant NOW = Instant.parse("2030-01-31T12:00:00Z");

  @Test
  void malformedHeadsAreRefusedBeforeTheSenderIsKnown() throws InterruptedException {
    Fuzz.of("s3-heads", S3Exception.class, S3DecodersFuzzTest::authenticate).repeatably(INPUTS);
  }

  private static void authenticate(byte[] input) {
    RequestText text = RequestText.parse(new String(input, ISO_8859_1));
    S3Request request =
        SignatureV2.addressAsSigned(
            S3Request.parse(text.method(), text.path(), text.query(), text.headers()),
            _ -> "test-secret");
    var _ = new VirtualHosts(List.of("b.c"), _ -> true).resolve(request);
    if (SignatureV2.isUsedBy(request)) {
      SignatureV2.verify(request, _ -> "test-secret", NOW);
    } else if (request.header("authorization").startsWith(SignatureV4.ALGORITHM + " ")
        || request.header("authorization").isEmpty()) {
      var _ = SignatureV4.verify(request, _ -> "test-secret", NOW);
    }
  }

  @Test
  void malformedChunkedBodiesAreRefused() throws InterruptedException {
    Fuzz.of("s3-chunked", S3Exception.class, S3DecodersFuzzTest::decodeChunks).repeatably(INPUTS);
  }

  private static void decodeChunks(byte[] input) {
    int half = (input.length + 1) / 2;
    var parts =
        new ArrayDeque<>(
            List.of(Arrays.copyOf(input, half), Arrays.copyOfRange(input, half, input.length)));
    var _ =
        new AwsChunkedDecoder(
                () -> Objects.requireNonNullElse(parts.poll(), new byte[0]), Optional.empty())
            .decode(
                (bytes, offset, count) -> Objects.checkFromIndexSize(offset, count, bytes.length));
  }

  @Test
  void malformedDocumentsAreRefused() throws InterruptedException {
    Fuzz.of("s3-xml", S3Exception.class, S3DecodersFuzzTest::parseDocument).repeatably(INPUTS);
  }

  private static void parseDocument(byte[] input) {
    assertThat(XmlRequest.parse(input, "Delete", "Object", 10).items()).isNotEmpty();
    assertThat(XmlRequest.findRoot(input)).contains("Delete");
  }
}
