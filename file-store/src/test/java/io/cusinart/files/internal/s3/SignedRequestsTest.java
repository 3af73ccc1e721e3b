package io.cusinart.files.internal.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.checksums.DefaultChecksumAlgorithm;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/** Requests that real signers have made, changed on their way or checked at other times. */
final class SignedRequestsTest {

  private static final Instant NOW = Instant.parse("2030-01-31T12:00:00Z");
  private static final String SECRET = "test-secret";

  private record Signed(S3Request request, String text) {

    byte[] body() {
      return text.getBytes(UTF_8);
    }
  }

  private static Signed sign(boolean streamed) throws IOException {
    var request =
        SdkHttpRequest.builder()
            .method(SdkHttpMethod.PUT)
            .uri("http://127.0.0.1:1/b/k")
            .putHeader("Content-Length", "5");
    var signed =
        AwsV4HttpSigner.create()
            .sign(each ->
                each.identity(AwsCredentialsIdentity.create("key", SECRET))
                    .request(request.build())
                    .payload(ContentStreamProvider.fromUtf8String("hello"))
                    .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                    .putProperty(AwsV4HttpSigner.REGION_NAME, "anywhere")
                    .putProperty(AwsV4HttpSigner.CHUNK_ENCODING_ENABLED, streamed)
                    .putProperty(AwsV4HttpSigner.CHECKSUM_ALGORITHM, DefaultChecksumAlgorithm.CRC32)
                    .putProperty(HttpSigner.SIGNING_CLOCK, Clock.fixed(NOW, ZoneOffset.UTC)));
    var headers = new HashMap<String, String>();
    signed
        .request()
        .forEachHeader(
            (name, values) -> headers.put(name.toLowerCase(Locale.ROOT), String.join(",", values)));
    try (InputStream body = signed.payload().orElseThrow().newStream()) {
      return new Signed(
          S3Request.parse("PUT", "/b/k", "", headers), new String(body.readAllBytes(), UTF_8));
    }
  }

  /** Verifies a request whose body arrives byte by byte, and returns its content. */
  private static String receive(S3Request request, byte[] body) {
    var rest = ByteBuffer.wrap(body);
    var signature = SignatureV4.verify(request, _ -> SECRET, NOW);
    Supplier<byte[]> source = () -> rest.hasRemaining() ? new byte[] {rest.get()} : new byte[0];
    return new String(
        new VerifiedBody(request, Optional.of(signature), source).readXml(true), UTF_8);
  }

  private static void assertError(String code, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(S3Exception.class, each -> assertThat(each.code).isEqualTo(code));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBodyThatIsChangedOrCutOffIsRefused(boolean streamed) throws IOException {
    Signed signed = sign(streamed);
    assertThat(receive(signed.request(), signed.body())).isEqualTo("hello");

    for (int at = 0; at < signed.text().stripTrailing().length(); at++) {
      byte[] changed = signed.body();
      changed[at] ^= 0x41;
      byte[] shorter = Arrays.copyOf(signed.body(), at);
      assertThatThrownBy(() -> receive(signed.request(), changed))
          .as("byte %s", at)
          .isInstanceOf(S3Exception.class);
      assertThatThrownBy(() -> receive(signed.request(), shorter))
          .as("%s bytes", at)
          .isInstanceOf(S3Exception.class);
    }
  }

  private static Map<String, String> signWithUnsignedTrailer() {
    var request =
        SdkHttpRequest.builder().method(SdkHttpMethod.PUT).uri("http://127.0.0.1:1/b/k").build();
    var headers = new HashMap<String, String>();
    AwsV4HttpSigner.create()
        .sign(each ->
            each.identity(AwsCredentialsIdentity.create("key", SECRET))
                .request(request.copy(it -> it.protocol("https").putHeader("Content-Length", "5")))
                .payload(ContentStreamProvider.fromUtf8String("hello"))
                .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                .putProperty(AwsV4HttpSigner.REGION_NAME, "anywhere")
                .putProperty(AwsV4HttpSigner.PAYLOAD_SIGNING_ENABLED, false)
                .putProperty(AwsV4HttpSigner.CHUNK_ENCODING_ENABLED, true)
                .putProperty(AwsV4HttpSigner.CHECKSUM_ALGORITHM, DefaultChecksumAlgorithm.CRC32)
                .putProperty(HttpSigner.SIGNING_CLOCK, Clock.fixed(NOW, ZoneOffset.UTC)))
        .request()
        .forEachHeader(
            (name, values) -> headers.put(name.toLowerCase(Locale.ROOT), String.join(",", values)));
    return headers;
  }

  /** The CRC32 of "hello" is NhCmhg==, and that of no bytes AAAAAA==. */
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          x-amz-checksum-crc32=NhCmhg%3D%3D,,,
          x-amz-checksum-crc32=AAAAAA%3D%3D,,,
          X-Amz-Checksum-Crc32=AAAAAQ%3D%3D,,,BadDigest
          x-amz-checksum-crc32=AAAAAQ%3D%3D,x-amz-checksum-crc32:NhCmhg==,,BadDigest
          x-amz-checksum-other=AA,,,NotImplemented
          ,x-amz-trailer:x-amz-checksum-crc32,x-amz-checksum-crc32:NhCmhg==,
          ,x-amz-trailer:x-amz-checksum-crc32,x-amz-checksum-crc32:AAAAAQ==,BadDigest
          ,x-amz-trailer:x-amz-checksum-crc32,,BadDigest
          ,x-amz-checksum-crc32:AAAAAQ==,x-amz-checksum-crc32:NhCmhg==,BadDigest
          ,,x-amz-checksum-crc32:AAAAAQ==,MalformedTrailerError
          ,x-amz-trailer:content-md5,content-md5:AAAAAQ==,MalformedTrailerError
          """)
  void aChecksumIsVerifiedOrRefusedWhereverItIsSent(
      @Nullable String query,
      @Nullable String header,
      @Nullable String trailer,
      @Nullable String error) {
    Map<String, String> headers = signWithUnsignedTrailer();
    var signature =
        SignatureV4.verify(S3Request.parse("PUT", "/b/k", "", headers), _ -> SECRET, NOW);
    headers.remove("x-amz-trailer");
    if (header != null) {
      headers.put(header.split(":", 2)[0], header.split(":", 2)[1]);
    }
    String chunks = "5\r\nhello\r\n0\r\n" + requireNonNullElse(trailer, "") + "\r\n";
    var rest = new ArrayDeque<>(List.of(chunks.getBytes(UTF_8)));
    var body =
        new VerifiedBody(
            S3Request.parse("PUT", "/b/k", requireNonNullElse(query, ""), headers),
            Optional.of(signature),
            () -> requireNonNullElse(rest.poll(), new byte[0]));

    if (error == null) {
      assertThat(body.readXml(true)).asString(UTF_8).isEqualTo("hello");
    } else {
      assertError(error, () -> body.readXml(true));
    }
  }

  @Test
  void aHashOfTheContentIsVerifiedWithoutASignatureOfVersion4() {
    var request =
        S3Request.parse("PUT", "/b/k", "", Map.of("x-amz-content-sha256", Signing.sha256("other")));
    var body = new VerifiedBody(request, Optional.empty(), () -> new byte[0]);

    assertError("XAmzContentSHA256Mismatch", () -> body.readXml(true));
    assertError("XAmzContentSHA256Mismatch", body::requireEmpty);
  }

  @Test
  void aSignatureNeedsItsSecretAndItsTime() throws IOException {
    S3Request request = sign(false).request();

    assertError("SignatureDoesNotMatch", () -> SignatureV4.verify(request, _ -> "other", NOW));
    assertError(
        "RequestTimeTooSkewed",
        () -> SignatureV4.verify(request, _ -> SECRET, NOW.plusSeconds(901)));
  }

  /** Both URLs are from boto3, for the same key pair. */
  @Test
  void presignedUrlsOfBothVersionsExpire() {
    S3Request v2 =
        S3Request.parse(
            "GET",
            "/bkt/a%20b",
            "AWSAccessKeyId=key&Signature=wirkf5gpoEfhozKw9B8rTPwlO1E%3D&Expires=1896091260",
            Map.of("host", "127.0.0.1:1"));
    S3Request v4 =
        S3Request.parse(
            "GET",
            "/bkt/a%20b",
            "X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential=key%2F20300131%2Fus-east-1%2Fs3%2Faws4_request&X-Amz-Date=20300131T120000Z&X-Amz-SignedHeaders=host&X-Amz-Expires=60&X-Amz-Signature=4200cfdf48a5132d2067bf9b6f060c2414fc4f16a79243f9f7af6455dd77f508",
            Map.of("host", "127.0.0.1:1"));

    SignatureV2.verify(v2, _ -> SECRET, NOW.plusSeconds(60));
    assertThat(SignatureV4.verify(v4, _ -> SECRET, NOW.plusSeconds(60)).payloadHash())
        .isEqualTo(SignatureV4.UNSIGNED);
    assertError("SignatureDoesNotMatch", () -> SignatureV2.verify(v2, _ -> "other", NOW));
    assertError("AccessDenied", () -> SignatureV2.verify(v2, _ -> SECRET, NOW.plusSeconds(61)));
    assertError("AccessDenied", () -> SignatureV4.verify(v4, _ -> SECRET, NOW.plusSeconds(61)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "<Delete/>",
        "<Other><Object><Key>k</Key></Object></Other>",
        "<Delete><Object><Key>k</Key></Object>",
        "<Delete><Object/><Object/><Object/></Delete>",
        "<!DOCTYPE Delete [<!ENTITY e 'k'>]><Delete><Object><Key>&e;</Key></Object></Delete>"
      })
  void wrongDocumentsAreRefused(String xml) {
    assertError("MalformedXML", () -> XmlRequest.parse(xml.getBytes(UTF_8), "Delete", "Object", 2));
  }
}
