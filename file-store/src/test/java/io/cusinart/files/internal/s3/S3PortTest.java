package io.cusinart.files.internal.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.cusinart.core.Cusinart;
import io.cusinart.core.Fuzz;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.services.MemoryBudget;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.files.FilesPlugin;
import io.cusinart.files.FilesSettings;
import io.cusinart.files.ObjectInfo;
import io.cusinart.files.ObjectStore;
import io.cusinart.files.ObjectStores;
import io.cusinart.files.internal.chunks.ChunkStore;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.presigner.S3Presigner;

/** Host names, and parts of requests that an operation does not use, against one node. */
@Tag("cluster")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class S3PortTest {

  private static final String KEY = "test-key";
  private static final String SECRET = "test-secret";
  private static final String OK = "HTTP/1.1 20";

  private final Cusinart node;
  private final ObjectStore store;

  S3PortTest() {
    String config =
        "cusinart.files { port = 0, timeout = 1m, domains = [S3.example.org, store.localhost] }";
    FilesSettings settings =
        FilesSettings.from(
            ConfigFactory.parseString(config).withFallback(ReferenceConf.load("cusinart")));
    var plugin = new FilesPlugin(settings.withKeys(KEY, SECRET));
    node =
        Cusinart.start(
            NodeSettings.defaults().withPort(0),
            Extensions.NONE.withPlugins(PluginOptions.DEFAULT.withPlugin(plugin)));
    store = ObjectStores.open(node);
  }

  @AfterAll
  void stop() {
    node.close();
  }

  private Socket open(RequestText request) throws IOException {
    return open(request.toHttp());
  }

  private Socket open(String http) throws IOException {
    InetSocketAddress address = requireNonNull(node.serviceAddresses().get("files"));
    var socket = new Socket(address.getAddress(), address.getPort());
    socket.setSoTimeout(90_000);
    socket.getOutputStream().write(http.getBytes(ISO_8859_1));
    return socket;
  }

  private String sendAsItIs(RequestText request) throws IOException {
    try (Socket socket = open(request)) {
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  private String send(String request) throws IOException {
    return sendAsItIs(RequestText.parse(request).signed(KEY, SECRET));
  }

  private List<String> keysOf(String bucket) {
    return store.list(bucket, "").stream().map(ObjectInfo::key).toList();
  }

  @Test
  void theHostNamesTheBucketBelowLocalhostAndConfiguredDomains() throws IOException {
    for (String domain : List.of("localhost:9", "s3.localhost", "S3.Example.org.:9")) {
      String host = "\nhost:my.books." + domain + "\n\n";
      assertThat(send("PUT /" + host)).startsWith(OK);
      for (String key : List.of("report.csv", "my.books/x.csv", "/lead", "a%20b/")) {
        assertThat(send("PUT /" + key + host + key)).startsWith(OK);
        assertThat(send("GET /" + key + host)).startsWith(OK).endsWith("\r\n" + key);
      }
      assertThat(send("PUT /empty" + host)).startsWith(OK);

      assertThat(keysOf("my.books"))
          .containsExactly("/lead", "a b/", "empty", "my.books/x.csv", "report.csv");
      assertThat(send("GET /" + host)).contains("<Key>report.csv<");
      assertThat(store.buckets()).doesNotContain("report.csv", "empty");
      keysOf("my.books").forEach(each -> store.delete("my.books", each));
      assertThat(send("DELETE /" + host)).startsWith(OK);
      assertThat(send("GET /?list-type=2" + host)).contains("NoSuchBucket", "[my.books]");
    }
    assertThat(send("PUT /empty\nhost:absent.s3.example.org\n\n")).contains("NoSuchBucket");
  }

  @Test
  void pathStyleWorksThroughAnyOtherHostName() throws IOException {
    store.createBucket("store");
    for (String name :
        List.of(
            "store.example.com:9",
            "store",
            "s3.example.org",
            "s3.localhost",
            "other.localhost",
            "store.localhost",
            "[::1]:9")) {
      String host = "\nhost:" + name + "\n\n";
      assertThat(send("PUT /store" + host)).startsWith(OK);
      assertThat(send("PUT /store/k" + host + name)).startsWith(OK);

      assertThat(send("GET /store/k")).endsWith("\r\n" + name);
      assertThat(send("GET /" + host)).contains("<Name>store<", "ListAllMyBucketsResult");
      assertThat(send("PUT /absent/k" + host)).contains("NoSuchBucket");
      assertThat(send("PUT //k" + host)).doesNotStartWith(OK);
    }
    assertThat(keysOf("store")).containsExactly("k");
  }

  @Test
  void anObjectThatWouldBecomeABucketIsRefusedWithAdvice() throws IOException {
    store.createBucket("photos");

    assertThat(send("PUT /a.txt\nhost:photos.example.com\n\ntext"))
        .contains("400", "nothing was stored", "path style", "[example.com] to cusinart.files");
    assertThat(send("PUT /a.txt\nhost:fotos.localhost\n\n<html/>"))
        .contains("400", "[fotos], which does not exist");
    assertThat(send("PUT /a.txt?x-id=PutObject")).contains("InvalidRequest");
    assertThat(send("PUT /a.txt\nx-amz-copy-source:photos/k")).contains("NotImplemented");
    assertThat(store.buckets()).doesNotContain("a.txt");
    assertThat(
            send(
                "PUT /located\n\n<CreateBucketConfiguration xmlns='urn:a'><LocationConstraint>"
                    + "eu</LocationConstraint></CreateBucketConfiguration>\n"))
        .startsWith(OK);
  }

  @Test
  void aPresignedUrlOfTheSdkNamesItsBucketInTheHost() throws IOException {
    store.createBucket("presigned");
    try (var presigner =
        S3Presigner.builder()
            .endpointOverride(URI.create("http://localhost:9"))
            .region(Region.US_EAST_1)
            .credentialsProvider(
                StaticCredentialsProvider.create(AwsBasicCredentials.create(KEY, SECRET)))
            .build()) {
      URL url =
          presigner
              .presignPutObject(it ->
                  it.signatureDuration(Duration.ofHours(1))
                      .putObjectRequest(each -> each.bucket("presigned").key("a é.csv")))
              .url();
      String request = "PUT %s\nhost:%s\n\ntext".formatted(url.getFile(), url.getAuthority());

      assertThat(url.getHost()).isEqualTo("presigned.localhost");
      assertThat(sendAsItIs(RequestText.parse(request))).startsWith(OK);
      assertThat(keysOf("presigned")).containsExactly("a é.csv");
    }
  }

  private String putWithVersion2(String resource, String host, String path) throws IOException {
    String expires = "99999999999";
    byte[] signature =
        Signing.hmac("HmacSHA1", SECRET.getBytes(UTF_8), "PUT\n\n\n" + expires + "\n" + resource);
    String encoded = UriCoding.encode(Base64.getEncoder().encodeToString(signature));
    return sendAsItIs(
        RequestText.parse(
            "PUT %s?AWSAccessKeyId=%s&Expires=%s&Signature=%s\nhost:%s\n\nx"
                .formatted(path, KEY, expires, encoded, host)));
  }

  @Test
  void aSignatureOfVersion2WritesOnlyTheObjectThatItCovers() throws IOException {
    store.createBucket("first");
    store.createBucket("second");

    assertThat(putWithVersion2("/first/a", "first.localhost:9", "/a")).startsWith(OK);
    assertThat(putWithVersion2("/first/b", "first.any.example.com", "/b")).startsWith(OK);
    assertThat(putWithVersion2("/first/c", "second.localhost", "/first/c")).startsWith(OK);
    assertThat(putWithVersion2("/first/d", "second.localhost", "/d")).contains("403");
    assertThat(keysOf("first")).containsExactly("a", "b", "c");
    assertThat(keysOf("second")).isEmpty();
  }

  @Test
  void aSignatureOfVersion2MayNameItsSubresourceTwiceAsBotocoreDoes() throws IOException {
    store.createBucket("parts");
    String expires = "99999999999";
    byte[] signature =
        Signing.hmac(
            "HmacSHA1",
            SECRET.getBytes(UTF_8),
            "POST\n\n\n" + expires + "\n/parts/a?uploads?uploads");

    String reply =
        sendAsItIs(
            RequestText.parse(
                "POST /parts/a?uploads&AWSAccessKeyId=%s&Expires=%s&Signature=%s\nhost:localhost\n\n"
                    .formatted(
                        KEY,
                        expires,
                        UriCoding.encode(Base64.getEncoder().encodeToString(signature)))));

    assertThat(reply).startsWith(OK);
  }

  @Test
  void aWriteWithAPartThatItWouldDropChangesNothing() throws IOException {
    store.createBucket("kept");
    store.put("kept", "k", "old".getBytes(UTF_8));
    String copy = "PUT /kept/new\nx-amz-copy-source:kept/k";
    String delete = "POST /kept?delete\n\n<Delete><Object><Key>k</Key>";
    for (String request :
        List.of(
            copy + "\n\ncontent",
            copy + "\ntransfer-encoding:chunked\n\n1\r\nx\r\n0\r\n\r\n",
            copy + "\nx-amz-copy-source-range:bytes=0-0",
            "PUT /kept/k\nrange:bytes=1-1\n\nx",
            "DELETE /kept/k\nrange:bytes=1-1",
            "DELETE /kept/k\n\n<Delete/>",
            "POST /kept/k?uploads\n\ncontent",
            "POST /kept?delete\nif-match:other\n\n<Delete><Object><Key>k</Key></Object></Delete>",
            delete + "<Key>k</Key></Object></Delete>",
            delete + "</Object><Prefix>a</Prefix></Delete>",
            delete + "</Object></Delete><Delete/>")) {
      assertThat(send(request)).as(request).containsPattern("^HTTP/1.1 (400|501)");
    }
    assertThat(keysOf("kept")).containsExactly("k");
    assertThat(send("GET /kept/k")).endsWith("\r\nold");
    assertThat(send("GET /kept?uploads")).doesNotContain("<Upload>");
    assertThat(send(copy + "\ntransfer-encoding:chunked\n\n0\r\n\r\n")).startsWith(OK);
  }

  @Test
  void aMissingBucketOrUploadIsReportedBeforeTheBodyIsSent() throws IOException {
    store.createBucket("waiting");
    for (String target : List.of("/absent/k", "/waiting/k?partNumber=1&uploadId=0")) {
      String request = "PUT " + target + "\nexpect:100-continue\ncontent-length:4000000000";
      try (Socket socket = open(RequestText.parse(request).signed(KEY, SECRET))) {
        var reply = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        assertThat(reply.readLine()).startsWith("HTTP/1.1 404");
      }
    }
  }

  @Test
  void anUploadWithoutALengthReplacesNothing() throws IOException {
    store.createBucket("lengths");
    store.put("lengths", "k", "old".getBytes(UTF_8));
    String upload = send("POST /lengths/k?uploads").replaceAll("(?s).*<UploadId>(.*?)<.*", "$1");
    for (String target : List.of("/lengths/k", "/lengths/k?partNumber=1&uploadId=" + upload)) {
      for (String version : List.of("HTTP/1.0", "HTTP/1.1")) {
        String http = RequestText.parse("PUT " + target).signed(KEY, SECRET).toHttp();
        try (Socket socket =
            open(http.replace("content-length: 0\r\n", "").replace("HTTP/1.1", version))) {
          assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
              .startsWith(version + " 411")
              .contains("MissingContentLength");
        }
      }
    }
    assertThat(send("GET /lengths/k")).endsWith("\r\nold");
    assertThat(send("PUT /lengths/k\ntransfer-encoding:chunked\n\n1\r\nx\r\n0\r\n\r\n"))
        .startsWith(OK);
    assertThat(send("DELETE /lengths/k?uploadId=" + upload)).startsWith(OK);
  }

  private String sendWithoutLength(String request, String payloadHash) throws IOException {
    String http = RequestText.parse(request).signed(KEY, SECRET, payloadHash).toHttp();
    try (Socket socket = open(http.replace("content-length: 0\r\n", ""))) {
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void anUploadNeedsNoLengthIfItsDigestIsThatOfNoBytes() throws IOException {
    store.createBucket("marks");

    assertThat(sendWithoutLength("PUT /marks/sha", Signing.sha256(""))).startsWith(OK);
    assertThat(
            sendWithoutLength(
                "PUT /marks/md5\ncontent-md5:1B2M2Y8AsgTpgAmY7PhCfg==", SignatureV4.UNSIGNED))
        .startsWith(OK);
    assertThat(sendWithoutLength("PUT /marks/text", Signing.sha256("x")))
        .startsWith("HTTP/1.1 411");
    assertThat(store.list("marks", ""))
        .map(each -> each.key() + " " + each.size())
        .containsExactly("md5 0", "sha 0");
  }

  @Test
  void aPreflightRequestIsToldThatThereIsNoCors() throws IOException {
    String head = "\nhost:localhost\norigin:http://localhost:9\naccess-control-request-method:PUT";
    for (String target : List.of("/pics/a", "/pics/a?AWSAccessKeyId=k&Expires=1&Signature=s")) {
      assertThat(sendAsItIs(RequestText.parse("OPTIONS " + target + head)))
          .startsWith("HTTP/1.1 403")
          .contains("AccessForbidden", "does not support CORS");
    }
  }

  @Test
  void transfersUseSmallBlocksWhileMemoryIsInDemand() throws IOException {
    store.createBucket("crowded");
    String content =
        IntStream.range(0, 150_000).mapToObj(Integer::toString).collect(Collectors.joining());
    MemoryBudget.Buffers account = node.services().memory().buffers("files");
    long others = account.limitBytes() / 2;
    account.reserve(others);
    String head = "PUT /crowded/k\nexpect:100-continue\ncontent-length:" + content.length();
    try (Socket socket = open(RequestText.parse(head).signed(KEY, SECRET))) {
      var reply = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      assertThat(reply.readLine()).startsWith("HTTP/1.1 100");
      assertThat(account.usedBytes() - others).isLessThan(ChunkStore.BLOCK_BYTES);
      socket.getOutputStream().write(content.getBytes(UTF_8));

      assertThat(reply.lines()).anyMatch(each -> each.startsWith(OK));
      assertThat(send("GET /crowded/k")).endsWith("\r\n" + content);
      assertThat(send("GET /crowded/k\nrange:bytes=70000-"))
          .endsWith("\r\n" + content.substring(70_000));
    } finally {
      account.release(others);
    }
  }

  @Test
  void fuzzedRequestsAreAnsweredWithoutAnInternalError() throws InterruptedException {
    store.createBucket("fuzz");
    Fuzz.of(
            "s3-requests",
            S3Exception.class,
            input -> {
              String reply = send(new String(input, ISO_8859_1));
              assertThat(reply).containsPattern("^HTTP/1.1 (?!500)");
            })
        .repeatably(2_000);
    // Mutants may have created buckets with names that other tests use.
    for (String bucket : store.buckets()) {
      keysOf(bucket).forEach(each -> store.delete(bucket, each));
      store.deleteBucket(bucket);
    }
  }
}
