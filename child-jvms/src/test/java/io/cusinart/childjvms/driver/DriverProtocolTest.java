package io.cusinart.childjvms.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.code.CodeFile;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.settings.ReferenceConf;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Names and requests that must not reach the worker's file system. */
final class DriverProtocolTest {

  private static final CodeFile JAR = new CodeFile("a.jar", "0".repeat(64), 1);

  @Test
  void anyFileNameGivesANameThatCanBeParsed() {
    var ada = new NodeId("ada");
    assertThat(ProgramName.of("Collatz.java", 0x3f9a2c, ada)).hasToString("Collatz-3f9a2c@ada");
    for (String file : List.of("中.java", "-x y@z.jar", "a".repeat(200), ".jar")) {
      ProgramName name = ProgramName.of(file, -1, ada);
      assertThat(ProgramName.parse(name.toString())).isEqualTo(name);
    }
  }

  @Test
  void aStatusWithoutRestartsKeepsItsJson() {
    String json =
        """
        {"name":"App-1@ada","owner":"me","state":"running","exitStatus":-1,"startedMillis":5,"elapsedMillis":0,"detail":""}\
        """;
    ProgramStatus status = CommandJson.read(json, ProgramStatus.class);
    assertThat(CommandJson.write(status)).isEqualTo(json);
    assertThat(status.endsWithWorker("ada")).isTrue();
    assertThat(status.withRestarts(1).endsWithWorker("ada")).isFalse();
  }

  @Test
  void aProgramThatMayStillRunHasTheDetailThatCommandsRecognize() {
    ProgramStatus running = ProgramStatus.started(ProgramName.parse("A@a"), "me", 0);
    assertThat(running.unconfirmed(0).detail())
        .startsWith("its worker has died, or is cut off from the cluster");
    assertThat(running.unconfirmed(0).mayStillRun()).isTrue();
    assertThat(running.withRestarts(0).interrupted(ProgramStatus.CUT_OFF, 0).mayStillRun())
        .isFalse();
  }

  @Test
  void theOffsetOfAnEarlierAttemptLeadsToTheBeginningOfTheNextOne() {
    ProgramStatus first = ProgramStatus.started(ProgramName.parse("A@a"), "me", 0).withRestarts(1);
    var second = new AttemptOutput(first.restartedOn("b", 0));
    var local = new DriverProtocol.Page(List.of(), 10, "", false);
    assertThat(second.toLocal(500)).isZero();
    DriverProtocol.Page page = second.toGlobal(local, 500, false);
    assertThat(page.gap()).contains("worker b, as attempt 2");
    assertThat(second.toLocal(page.next())).isEqualTo(10);
    assertThat(second.toGlobal(local, page.next(), false).gap()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "App", "../x@ada", "a/b@ada", "@ada", "a@b@c"})
  void anInvalidNameIsRefused(String text) {
    assertThatThrownBy(() -> ProgramName.parse(text)).hasMessageContaining("`cusinart jobs`");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "/a", "../a", "a/../../b", "a//b", "."})
  void aFileOutsideTheWorkingDirectoryIsRefused(String path) {
    List<CodeFile> files = List.of(new CodeFile(path, JAR.hash(), 1));
    assertThatThrownBy(() ->
            new ProgramLaunch(
                "A", List.of(JAR), files, List.of(), Map.of(), Map.of(), Map.of(), true))
        .hasMessageContaining("must be relative");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "[]",
        "{\"name\":\"a@b\"}",
        "{\"name\":\"a@b\",\"user\":\"u\",\"offset\":-1}"
      })
  void anIncompleteRequestIsInvalid(String json) {
    assertThatThrownBy(() -> CommandJson.read(json, DriverProtocol.Request.class))
        .isInstanceOf(RuntimeFailure.Invalid.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"max-running = -1", "max-heap = 1M", "first-port = 65535", "retention = 0"})
  void aSettingOutOfRangeIsNamed(String line) {
    Config config =
        ConfigFactory.parseString(DriverSettings.SECTION + line)
            .withFallback(ReferenceConf.load("cusinart"));
    assertThatThrownBy(() -> DriverSettings.from(config))
        .hasMessageStartingWith(DriverSettings.SECTION + line.substring(0, line.indexOf(' ')));
  }
}
