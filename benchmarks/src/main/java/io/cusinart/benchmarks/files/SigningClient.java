package io.cusinart.benchmarks.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.core.services.HealthIssue;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A minimal S3 client with Signature Version 4 and unsigned bodies, so that most of the processor
 * time goes to the servers. It compares the content that it reads. Thread-safe.
 */
record SigningClient(int port) {

  static final String ACCESS_KEY = "bench-key";
  static final String SECRET_KEY = "bench-secret";

  private static final String SIGNED_HEADERS = "host;x-amz-content-sha256;x-amz-date";
  private static final int TIMEOUT_MILLIS = 120_000;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** Content that is a block repeated several times. */
  static final class Body {

    private final byte[] block;
    private final int times;
    private final long checksum;

    Body(byte[] block, int times) {
      this.block = block.clone();
      this.times = times;
      var sum = new CRC32C();
      IntStream.range(0, times).forEach(_ -> sum.update(block));
      this.checksum = sum.getValue();
    }

    static Body random(int blockBytes, int times) {
      var block = new byte[blockBytes];
      new Random(blockBytes).nextBytes(block);
      return new Body(block, times);
    }

    long length() {
      return (long) block.length * times;
    }
  }

  void put(String path, Body body) throws IOException {
    HttpURLConnection request = open("PUT", path);
    request.setDoOutput(true);
    request.setFixedLengthStreamingMode(body.length());
    try (OutputStream out = request.getOutputStream()) {
      for (int i = 0; i < body.times; i++) {
        out.write(body.block);
      }
    }
    try (InputStream reply = replyOf(request)) {
      reply.transferTo(OutputStream.nullOutputStream());
    }
  }

  void get(String path, Body expected) throws IOException {
    var sum = new CRC32C();
    var buffer = new byte[Math.clamp(expected.length(), 1, 256 << 10)];
    try (InputStream reply = replyOf(open("GET", path))) {
      for (int count; (count = reply.read(buffer)) >= 0; ) {
        sum.update(buffer, 0, count);
      }
    }
    if (sum.getValue() != expected.checksum) {
      throw new IOException(path + " has other content than was written");
    }
  }

  private static InputStream replyOf(HttpURLConnection request) throws IOException {
    if (request.getResponseCode() == HttpURLConnection.HTTP_OK) {
      return request.getInputStream();
    }
    try (InputStream error =
        Objects.requireNonNullElseGet(request.getErrorStream(), InputStream::nullInputStream)) {
      throw new IOException(
          "%s %s: status %s from the server [%s]: %s"
              .formatted(
                  request.getRequestMethod(),
                  request.getURL(),
                  request.getResponseCode(),
                  request.getHeaderField("Server"),
                  HealthIssue.oneLine(new String(error.readAllBytes(), UTF_8), 400)));
    }
  }

  private HttpURLConnection open(String method, String path) throws IOException {
    String host = "127.0.0.1:" + port;
    String time = TIME.format(Instant.now());
    String scope = time.substring(0, 8) + "/us-east-1/s3/aws4_request";
    String canonical =
        String.join(
            "\n",
            method,
            path,
            "",
            "host:" + host,
            "x-amz-content-sha256:UNSIGNED-PAYLOAD",
            "x-amz-date:" + time,
            "",
            SIGNED_HEADERS,
            "UNSIGNED-PAYLOAD");
    var request =
        (HttpURLConnection)
            URI.create("http://" + host + path).toURL().openConnection(Proxy.NO_PROXY);
    request.setRequestMethod(method);
    request.setReadTimeout(TIMEOUT_MILLIS);
    request.setRequestProperty("Content-Type", "application/octet-stream");
    request.setRequestProperty("x-amz-content-sha256", "UNSIGNED-PAYLOAD");
    request.setRequestProperty("x-amz-date", time);
    request.setRequestProperty(
        "Authorization",
        "AWS4-HMAC-SHA256 Credential=%s/%s, SignedHeaders=%s, Signature=%s"
            .formatted(ACCESS_KEY, scope, SIGNED_HEADERS, sign(time, scope, canonical)));
    return request;
  }

  private static String sign(String time, String scope, String canonical) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(canonical.getBytes(UTF_8));
      var steps = new ArrayList<>(List.of(scope.split("/", -1)));
      steps.add(String.join("\n", "AWS4-HMAC-SHA256", time, scope, HexFormat.of().formatHex(hash)));
      byte[] key = ("AWS4" + SECRET_KEY).getBytes(UTF_8);
      Mac mac = Mac.getInstance("HmacSHA256");
      for (String each : steps) {
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        key = mac.doFinal(each.getBytes(UTF_8));
      }
      return HexFormat.of().formatHex(key);
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException(missing);
    }
  }
}
