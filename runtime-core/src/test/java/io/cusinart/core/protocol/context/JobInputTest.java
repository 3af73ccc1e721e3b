package io.cusinart.core.protocol.context;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class JobInputTest {
  private final JobInput input = new JobInput("a\t#1", "partition #", 7);

  @Test
  void theIdOfAJobIsNoPartOfItsNameAndOutlastsALongOne() {
    var labelled = new JobInput(JobInput.labelOf("x".repeat(300), "0123abcd"), "input #", 0);

    assertThat(JobInput.in(labelled.addTo(Map.of())).map(JobInput::jobId)).contains("0123abcd");
    assertThat(labelled.describeJob()).matches("x+");
    assertThat(input.jobId()).isEmpty();
  }

  @Test
  void theNameOfAJobMayContainTheSeparatorAndThePlaceholder() {
    assertThat(JobInput.in(input.addTo(Map.of())).map(each -> each.plus(2).describe()))
        .contains("partition 9 of the job [a #1]\n");
  }

  @Test
  void aLongNameIsCutWithoutLeavingHalfACharacter() {
    String start = "x".repeat(199);

    assertThat(new JobInput(start + Character.toString(0x1F600), "", 0).job())
        .isEqualTo(start + "?");
  }

  @Test
  void aMalformedHeaderIsIgnored() {
    for (String value : List.of("", "1\tinput #", "one\tinput #\tjob")) {
      assertThat(JobInput.in(Map.of("cusinart.job", value))).isEmpty();
    }
  }

  @Test
  void nestedTasksInheritOnlyTheTimedRunAndPropagatorsSeeNeitherHeader() {
    Map<String, String> timed =
        TimedRun.headersOf(ConfigFactory.parseMap(Map.of(TimedRun.PROPERTY, "run-1")));

    assertThat(TimedRun.in(timed)).contains("run-1");
    assertThat(ContextHeaders.inherited(input.addTo(timed))).isEqualTo(timed);
    assertThat(ContextHeaders.ofPropagators(input.addTo(timed))).isEmpty();
  }
}
