package io.cusinart.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.testkit.certificates.NodeCertificates;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A real node with the service, used by curl and by a gRPC client in Python. */
@Tag("cluster")
@Tag("slow")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledOnOs(OS.LINUX)
final class LogServerTest {

  private static final String A = "{\"record\":{\"value\":\"YQ==\"}}";

  @TempDir static Path directory;

  private Optional<Cusinart> node = Optional.empty();
  private String address = "";

  private static Cusinart start(NodeSettings settings, Map<String, Object> log) {
    Config config =
        ConfigFactory.parseMap(log)
            .withFallback(ConfigFactory.parseMap(Map.of("port", 0, "shards", 2)))
            .atPath("cusinart.log-service")
            .withFallback(ConfigFactory.load());
    return Cusinart.start(
        settings.withPort(0),
        Extensions.NONE.withPlugins(
            PluginOptions.DEFAULT.withConfig(config).withServices(List.of("log"))));
  }

  private static String addressOf(Cusinart node) {
    return "127.0.0.1:" + requireNonNull(node.serviceAddresses().get("log")).getPort();
  }

  @BeforeAll
  void startNode() {
    assumeTrue(Files.exists(Path.of("/usr/bin/curl")), "needs Debian's package curl");
    node =
        Optional.of(
            start(NodeSettings.defaults().withName("a").withData(directory + "/a"), Map.of()));
    address = addressOf(node.get());
  }

  @AfterAll
  void stopNode() {
    node.ifPresent(Cusinart::close);
  }

  private static String run(byte[] input, List<String> command) throws IOException {
    var words = new ArrayList<>(List.of("timeout", "100"));
    words.addAll(command);
    Path file = Files.write(Files.createTempFile(directory, "input", ""), input);
    Process process =
        new ProcessBuilder(words).redirectErrorStream(true).redirectInput(file.toFile()).start();
    try (InputStream output = process.getInputStream()) {
      return new String(output.readAllBytes(), UTF_8);
    }
  }

  /** Returns the body, which ends with a line feed, and the status. */
  private static String curl(String method, String url, byte[] body, String... options)
      throws IOException {
    var words =
        new ArrayList<>(
            List.of("curl", "-s", "--noproxy", "*", "-w", "%{http_code}", "-X", method, url));
    words.addAll(body.length == 0 ? List.of() : List.of("--data-binary", "@-"));
    words.addAll(List.of(options));
    return run(body, words);
  }

  private String call(String method, String path, String body) throws IOException {
    return curl(method, "http://" + address + path, body.getBytes(UTF_8));
  }

  @Test
  void recordsReturnAsTheyWereSent() throws IOException {
    String full =
        "\"key\":\"\",\"headers\":[{\"name\":\"<b>\"},{\"name\":\"é\",\"value\":\"AP8=\"}],\"timestamp\":7}";

    assertThat(call("POST", "/", A)).isEqualTo("{\"offset\":0}\n200");
    assertThat(
            call(
                "POST",
                "/records",
                "{\"records\":[{\"value\":\"\",\"offset\":9," + full + ",{\"value\":null}]}"))
        .isEqualTo("{\"offset\":1}\n200");

    assertThat(call("GET", "/", "{}"))
        .isEqualTo("{\"record\":{\"value\":\"YQ==\",\"offset\":0}}\n200");
    assertThat(call("GET", "/records/1", ""))
        .isEqualTo("{\"record\":{\"value\":\"\",\"offset\":1," + full + "}\n200");
    assertThat(call("GET", "/records?from=2&max=5", ""))
        .isEqualTo(
            "{\"records\":[{\"value\":null,\"null_value\":true,\"offset\":2}],\"next\":3}\n200");
    assertThat(call("GET", "/records?from=3&wait=50", ""))
        .isEqualTo("{\"records\":[],\"next\":3}\n200");
    assertThat(call("GET", "/servers", ""))
        .contains("{\"id\":\"a\",\"rpc_addr\":\"" + address + "\",\"is_leader\":");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          POST   | /logs/bad/records          |                                          | 400 | the body is empty
          POST   | /logs/bad/records          | {"record":                               | 400 | not JSON
          POST   | /logs/bad/records          | {}                                       | 400 | no record
          POST   | /logs/bad/records          | []                                       | 400 | must be an object
          POST   | /logs/bad/records          | {"record":{}} {"record":{}}              | 400 | goes on after
          POST   | /logs/bad/records          | {"record":{"value":"YQ==","value":""}}   | 400 | Duplicate
          POST   | /logs/bad/records          | {"records":[{},{"value":"a b"}]}         | 400 | must be base64
          POST   | /logs/bad/records          | {"record":{"value":7}}                   | 400 | must be a string
          POST   | /logs/bad/records          | {"record":{"valeu":"YQ=="}}              | 400 | [valeu] is unknown
          POST   | /logs/bad/records          | {"record":{},"sequence":3}               | 400 | needs a producer
          POST   | /logs/none/records         | {"record":{}}                            | 404 | no log [none]
          GET    | /                          | {"offset":-1}                            | 400 | whole number
          GET    | /                          | {"offset":1.5}                           | 400 | whole number
          GET    | /logs/bad/records/0        |                                          | 404 | offset not found: 0
          GET    | /logs/bad/records?from=1   |                                          | 404 | is empty
          GET    | /logs/bad/records?max=0    |                                          | 400 | at least 1
          GET    | /records/9223372036854775808 |                                        | 400 | whole number
          GET    | /logs/%zz                  |                                          | 400 | malformed
          PUT    | /logs/..%2Fup              |                                          | 400 | name of a log
          PUT    | /logs/bad                  | {"segmentBytes":1}                       | 400 | 1024 to
          PUT    | /logs/bad                  | {"retainMilis":1}                        | 400 | is unknown
          PUT    | /logs/bad/groups/g         | {"offset":1}                             | 409 | past the end
          DELETE | /logs/default              |                                          | 409 | always exists
          PUT    | /records                   |                                          | 405 | use GET, POST
          GET    | /nothing                   |                                          | 404 | no route
          """)
  void badRequestGetsOneLineAndAppendsNothing(
      String method, String path, @Nullable String body, String status, String error)
      throws IOException {
    call("PUT", "/logs/bad", "");

    assertThat(call(method, path, Objects.requireNonNullElse(body, "")))
        .startsWith("{\"error\":\"")
        .contains(error)
        .endsWith("\"}\n" + status);
    assertThat(call("GET", "/logs/bad", "")).contains("\"next\":0");
  }

  @Test
  void sizesAreLimited() throws IOException {
    IntFunction<String> record =
        bytes -> "{\"value\":\"" + Base64.getEncoder().encodeToString(new byte[bytes]) + "\"}";
    call("PUT", "/logs/big", "");
    String path = "/logs/big/records";

    assertThat(call("POST", path, "{\"record\":" + record.apply((1 << 20) + 1) + "}"))
        .contains("1048577")
        .endsWith("413");
    assertThat(
            call(
                "POST",
                path,
                "{\"records\":" + Collections.nCopies(5, record.apply(1 << 20)) + "}"))
        .endsWith("413");
    assertThat(call("POST", path, "{\"records\":" + Collections.nCopies(1_000_000, "{}") + "}"))
        .endsWith("413");
    assertThat(call("POST", path, " ".repeat(9 << 20))).endsWith("413");
    assertThat(call("POST", path, "{\"record\":" + record.apply(1 << 20) + "}"))
        .isEqualTo("{\"offset\":0}\n200");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void bodyMayHaveAByteOrderMark(String charset) throws IOException {
    call("PUT", "/logs/" + charset, "");
    byte[] body = ("\uFEFF" + A + "\r\n").getBytes(Charset.forName(charset));

    assertThat(curl("POST", "http://" + address + "/logs/" + charset + "/records", body))
        .endsWith("200");
    assertThat(call("GET", "/logs/" + charset + "/records/0", "")).contains("YQ==");
  }

  @Test
  void requestOfAWebPageIsRefused() throws IOException {
    assertThat(curl("POST", "http://" + address, A.getBytes(UTF_8), "-H", "Origin: null"))
        .endsWith("403");
  }

  @Test
  void pythonClientUsesAllCalls() throws IOException {
    assumeTrue(
        Files.exists(Path.of("/usr/bin/protoc"))
            && Files.exists(Path.of("/usr/lib/python3/dist-packages/grpc")),
        "needs Debian's packages protobuf-compiler, python3-grpcio and python3-protobuf");
    assertThat(
            run(
                new byte[0],
                List.of(
                    "protoc", "-Isrc/main/proto/log/v1", "--python_out=" + directory, "log.proto")))
        .isEmpty();
    call("PUT", "/logs/py", "");

    assertThat(
            run(
                new byte[0],
                List.of(
                    "/usr/bin/python3", "src/test/resources/client.py", "" + directory, address)))
        .isEqualTo("passed\n");
  }

  @Test
  void aclAppliesToCertificatesAndFollowsItsFile() throws IOException {
    Path tls = directory.resolve("tls");
    var authority = new NodeCertificates(tls);
    List.of("b", "root", "nobody").forEach(each -> authority.issue(each, "127.0.0.1"));
    Path acl = directory.resolve("acl.csv");
    Files.write(
        acl, "\uFEFF# Rules\r\np, root, *, produce\r\n".getBytes(StandardCharsets.UTF_16LE));
    NodeSettings settings = NodeSettings.defaults().withName("b").withTls(tls.toString());
    try (var secured = start(settings, Map.of("acl", acl.toString()))) {
      String url = "https://" + addressOf(secured);
      byte[] body = A.getBytes(UTF_8);

      assertThat(curl("POST", url, body, as(tls, "root"))).endsWith("200");
      assertThat(curl("GET", url + "/records/0", new byte[0], as(tls, "root"))).endsWith("403");
      assertThat(curl("POST", url, body, as(tls, "nobody")))
          .contains("nobody not permitted to produce")
          .endsWith("403");
      assertThat(curl("GET", url + "/logs", new byte[0], as(tls, "nobody")))
          .isEqualTo("{\"logs\":[]}\n200");
      assertThat(curl("GET", url + "/servers", new byte[0], as(tls, "nobody"))).endsWith("200");
      assertThat(curl("POST", url, body, "--cacert", tls + "/b/authority.pem")).isEqualTo("000");

      Files.writeString(acl, "p, nobody, default, consume\n");
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              curl("GET", url + "/records/0", new byte[0], as(tls, "nobody")).endsWith("200"));
    }
  }

  private static String[] as(Path tls, String name) {
    String files = tls + "/" + name + "/";
    return new String[] {
      "--cacert",
      files + "authority.pem",
      "--cert",
      files + "certificate.pem",
      "--key",
      files + "key.pem"
    };
  }

  @Test
  void unsafeSettingsAreRefused() {
    NodeSettings settings = NodeSettings.defaults().withName("c");

    assertThatThrownBy(() -> start(settings, Map.of("host", "0.0.0.0")))
        .hasMessageContaining("--tls");
    assertThatThrownBy(() -> start(settings, Map.of("acl", "acl.csv")))
        .hasMessageContaining("--tls");
  }
}
