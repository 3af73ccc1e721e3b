package io.cusinart.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.settings.NodeSettings;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A success means that the request was carried out as it was meant, on a real node. */
@Tag("cluster")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class JsonRoutesTest {

  private final ServedLogs server = new ServedLogs(NodeSettings.defaults().withName("a"));

  @BeforeAll
  void createLog() {
    server.call("PUT", "/logs/orders", "");
    server.call("POST", "/logs/orders/records", "{\"records\":[{},{},{}]}");
    server.call("PUT", "/logs/orders/groups/g", "{\"offset\":1}");
    server.call("POST", "/records", "{\"record\":{}}");
  }

  @AfterAll
  void stopNode() {
    server.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          POST   | /records?log=orders               | {"record":{}}                           | [log]
          POST   | /?Log_Name=none                   | {"record":{}}                           | [Log_Name]
          POST   | /records?into=orders              | {"record":{}}                           | [into]
          POST   | /logs/orders/records?log=other    | {"record":{}}                           | [log]
          POST   | /records?producer=p&sequence=0    | {"record":{}}                           | [producer]
          POST   | /records                          | {"record":{},"topic":"orders"}          | [topic]
          POST   | /records                          | {"record":{},"destination":"orders"}    | [destination]
          POST   | /records                          | {"record":{},"key":"aw=="}              | [key]
          POST   | /records                          | {"record":{},"Record":{}}               | twice
          POST   | /records                          | {"record":{"value":"","log":"orders"}}  | [log]
          POST   | /records                          | {"record":{"value":"","header":[1]}}    | [header]
          POST   | /records                          | {"record":{"headers":[{"name":"\\ud800"}]}} | surrogate
          GET    | /records?text=maybe               |                                         | true or false
          GET    | /records?log=orders               |                                         | [log]
          GET    | /records/0?topic=orders           |                                         | [topic]
          GET    | /logs/orders/records?offset=2     |                                         | use from
          GET    | /logs/orders/records              | {"from":2}                              | [from]
          GET    | /                                 | {"from":2}                              | [from]
          PUT    | /groups/g?log=orders              | {"offset":1}                            | [log]
          PUT    | /logs/orders/groups/g             | {"offset":2,"group":"h"}                | [group]
          PUT    | /logs/orders?retainBytes=1        |                                         | [retainBytes]
          PUT    | /logs/late                        | {"startAt":999999999999999999}          | startAt
          DELETE | /logs/orders?before=0             |                                         | [before]
          DELETE | /logs/orders?dryRun               |                                         | [dryRun]
          DELETE | /logs/orders                      | {"offset":1}                            | [offset]
          DELETE | /logs/orders                      | 1                                       | no body
          DELETE | /groups/g?log=orders              |                                         | [log]
          """)
  void inputThatCouldMisleadIsRefusedAndChangesNothing(
      String method, String path, @Nullable String body, String error) {
    String before = server.call("GET", "/logs", "");

    assertThat(server.call(method, path, Objects.requireNonNullElse(body, "")))
        .startsWith("400 ")
        .contains(error);
    assertThat(server.call("GET", "/logs", "")).isEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          POST   | /?_=17                              | {"record":{}}                       | parameter _
          POST   | /records?log=default                | {"record":{}}                       | parameter log
          POST   | /records                            | {"record":{},"comment":"hello"}     | field comment
          POST   | /records                            | {"record":{"value":"","term":3}}    | field term
          POST   | /logs/orders/records                | {"record":{},"topic":"orders"}      | field topic
          GET    | /records?pretty                     | {}                                  | parameter pretty
          GET    | /logs/orders/records?from=2&offset=2 |                                    | parameter offset
          GET    | /                                   | {"offset":0,"max":0}                | field max
          GET    | /logs?a%0D%0A%22=1                  |                                     | parameter a??
          PUT    | /logs/orders/groups/g               | {"name":"g","offset":1,"lag":2}     | field lag
          PUT    | /logs/orders                        | {"retainBytes":0,"first":2}         | field first
          DELETE | /groups/h?_=17                      | {}                                  | parameter _
          """)
  void harmlessInputIsNamedInAWarning(
      String method, String path, @Nullable String body, String warning) {
    assertThat(server.call(method, path, Objects.requireNonNullElse(body, "")))
        .startsWith("200 ")
        .contains("ignored: ", warning);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"record":{"value":"hello_world"}}      | as \\"text\\"
          {"record":{"value":"YR=="}}             | as \\"text\\"
          {"record":{"value":"a-b/"}}             | as \\"text\\"
          {"records":[{},{"key":"user-42"}]}      | keyText
          {"record":{"headers":[{"value":"OK"}]}} | as \\"text\\"
          {"record":{"text":"","key":"user-420"}} | keyText
          {"record":{"text":"","key":"YQ==","keyText":"b"}} | different
          {"record":{"text":"\\ud800"}}          | surrogate
          {"record":{"text":{"a":1}}}             | must be a string
          {"record":{},"text":"a"}                | [text]
          {"record":{"text":"","key_text":"a"}}   | [key_text]
          """)
  void textThatWouldBeStoredAsOtherBytesIsRefused(String body, String error) {
    inputThatCouldMisleadIsRefusedAndChangesNothing("POST", "/records", body, error);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a | {"record":{"value":"YQ==","key":"aw==","text":"a note"}}        | text
          b | {"records":[{"value":"YQ","key":"aw","Text":{"a":1}}]}          | text
          c | {"record":{"value":"YQ==","key":"aw==","keyText":"a note"}}     | keyText
          d | {"record":{"value":"YQ==","keyText":"k","text":"a note"}}       | text
          e | {"record":{"value":"YQ==","key":"aw=="},"text":"a note"}        | text
          f | {"record":{"value":"YQ==","key":"aw==","key_text":"a note"}}    | key_text
          """)
  void noteBesideBase64IsIgnoredWithAWarning(String log, String body, String field) {
    String path = "/logs/notes-" + log;
    server.call("PUT", path, "");

    assertThat(server.call("POST", path + "/records", body))
        .startsWith("200 ")
        .contains("ignored: field " + field);
    assertThat(server.call("GET", path + "/records/0", ""))
        .contains("\"value\":\"YQ==\"", "\"key\":\"aw==\"");
  }

  @Test
  void textIsStoredAsUtf8AndReadBackOnRequest() {
    server.call("PUT", "/logs/texts", "");
    String text =
        """
        {"text":"größe\\n","offset":0,"keyText":"user-42","headers":[{"name":"h","text":"OK"}]}\
        """;
    String others =
        """
        {"value":"/w==","offset":1,"key":"AA=="},{"text":"","offset":2}\
        """;

    assertThat(
            server.call(
                "POST",
                "/logs/texts/records",
                "{\"records\":[%s,%s,{\"text\":null}]}".formatted(text, others)))
        .isEqualTo("200 {\"offset\":0}");

    assertThat(server.call("GET", "/logs/texts/records?text", ""))
        .contains(text, others, "{\"value\":null,\"null_value\":true,\"offset\":3}");
    assertThat(server.call("GET", "/logs/texts/records/0?text=true", "")).endsWith(text + "}");
    assertThat(server.call("GET", "/logs/texts/records/0", ""))
        .contains("\"value\":\"Z3LDtsOfZQo=\"", "\"key\":\"dXNlci00Mg==\"", "\"T0s=\"");
  }

  @Test
  void everyFormThatAnEncoderWritesIsAccepted() {
    server.call("PUT", "/logs/forms", "");

    assertThat(append("forms", "+/\\r\\n8=\\n", "")).isEqualTo("200 {\"offset\":0}");
    assertThat(List.of("+/8", "-_8=", "-_8"))
        .allSatisfy(each ->
            assertThat(append("forms", each, "")).startsWith("200").contains("read as base64"));
    assertThat(server.call("GET", "/logs/forms/records", "").split("\"\\+/8=\"", -1)).hasSize(5);
  }

  @Test
  void consumerOfAnotherStoreIsRefused() {
    try (var other = new ServedLogs(NodeSettings.defaults().withName("b"))) {
      other.call("PUT", "/logs/orders", "");
      for (String log : List.of("/logs/default", "/logs/orders")) {
        String id = other.call("GET", log, "").replaceAll(".*\"logId\":(\\d+).*", "$1");

        assertThat(other.call("GET", log + "/records?logId=" + id, "")).startsWith("200");
        assertThat(server.call("GET", log + "/records?logId=" + id, "")).startsWith("404");
      }
    }
  }

  private String append(String log, String value, String more) {
    return server.call(
        "POST",
        "/logs/" + log + "/records",
        "{\"record\":{\"value\":\"%s\"}%s}".formatted(value, more));
  }

  @Test
  void producerThatReusesOrForgetsItsSequenceIsRefused() {
    server.call("PUT", "/logs/shop", "");
    String unnumbered = ",\"producer\":\"p\"";
    String first = unnumbered + ",\"sequence\":0";

    assertThat(append("shop", "YQ==", unnumbered)).isEqualTo("200 {\"offset\":0}");
    assertThat(append("shop", "YQ==", first)).isEqualTo("200 {\"offset\":0}");
    assertThat(append("shop", "Yg==", first)).startsWith("409").contains("other records");
    assertThat(append("shop", "YQ==", unnumbered)).startsWith("400").contains("no sequence");
    assertThat(append("shop", "Yg==", unnumbered)).startsWith("400").contains("no sequence");
    assertThat(server.call("GET", "/logs/shop", "")).contains("\"next\":1");
  }

  @Test
  void followersNoticeThatTheirLogWasCreatedAgain() {
    try (var logs = CommitLogs.open(server.node.services())) {
      CommitLog follower = logs.create("feed");
      Stages.join(follower.append(List.of(CommitLogRecord.of("x"), CommitLogRecord.of("y"))));
      assertThat(Stages.join(follower.read(0, 10))).hasSize(2);
      String id = server.call("GET", "/logs/feed", "").replaceAll(".*\"logId\":(\\d+).*", "$1");
      assertThat(server.call("GET", "/logs/feed/records?logId=" + id, "")).startsWith("200");

      logs.delete("feed");
      Stages.join(
          logs.create("feed").append(List.of(CommitLogRecord.of("a"), CommitLogRecord.of("b"))));

      assertThat(
              List.of(
                  server.call("GET", "/logs/feed/records?from=1&logId=" + id, ""),
                  server.call("GET", "/logs/feed/records/1?logId=" + id, ""),
                  server.call("PUT", "/logs/feed/groups/g?logId=" + id, "{\"offset\":1}")))
          .allSatisfy(each -> assertThat(each).startsWith("404").contains("created again"));
      assertThat(server.call("PUT", "/logs/feed/groups/g", "{\"offset\":1,\"logId\":7}"))
          .startsWith("400");
      assertThatThrownBy(() -> Stages.join(follower.read(2, 10)))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("created again");
      assertThatThrownBy(() -> Stages.join(follower.group("g").commit(1)))
          .hasMessageContaining("created again");
      assertThat(Stages.join(follower.group("g").position()).offset()).isZero();
      assertThat(Stages.join(follower.read(0, 10))).hasSize(2);
    }
  }
}
