package io.cusinart.core.serialization.exceptions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ProgramLinesTest {
  private static final String PARK = "java.base/jdk.internal.misc.Unsafe.park(Native Method)";
  private static final String STAGE = "io.cusinart.dataflow.Stage.execute(Stage.java:80)";

  @Test
  void theFramesOfALibraryAreSkippedForTheLineThatCallsIt() {
    List<String> frames =
        List.of(
            PARK,
            "build//org.postgresql.core.PGStream.receive(PGStream.java:5)",
            "build//com.shop.store.Orders.load(Orders.java:17)",
            "build//com.shop.Report$$Lambda/0x000000002a0c1000.apply(Unknown Source)",
            "build//com.shop.Report.lambda$main$0(Report.java:9)",
            STAGE);

    assertThat(ProgramLines.find(frames)).contains("com.shop.store.Orders.load(Orders.java:17)");
  }

  @Test
  void aProgramMayHaveNoPackage() {
    assertThat(
            ProgramLines.find(
                List.of(PARK, "org.lib.Pool.take(Pool.java:1)", "App.run(App.java:3)")))
        .contains("App.run(App.java:3)");
  }

  @Test
  void aTaskOfTheRuntimeHasNoLine() {
    assertThat(ProgramLines.find(List.of(PARK, STAGE))).isEmpty();
  }

  @Test
  void aPrintedExceptionIsReadWithoutItsCause() {
    String trace =
        ProgramLines.toTrace("Outer: two\n    lines", List.of(PARK, "App.outer(App.java:3)"))
            + ProgramLines.toTrace("Caused by: Inner", List.of("other.Lib.inner(Lib.java:9)"));

    assertThat(ProgramLines.findInTrace(trace)).contains("App.outer(App.java:3)");
  }
}
