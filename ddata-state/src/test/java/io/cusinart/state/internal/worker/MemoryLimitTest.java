package io.cusinart.state.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.node.memory.Allowance;
import io.cusinart.core.services.HealthIssue;
import org.junit.jupiter.api.Test;

final class MemoryLimitTest {

  private static final long MIB = 1 << 20;

  private long used;
  private Allowance allowance = Allowance.UNLIMITED;
  private final MemoryLimit limit = new MemoryLimit(() -> used, () -> 128 * MIB, () -> allowance);

  @Test
  void stateAboveAQuarterOfTheHeapIsRejectedWithTheCure() {
    used = 31 * MIB;

    assertThat(limit.refusal("photo", MIB)).isEmpty();
    assertThat(limit.refusal("photo", MIB + 1))
        .containsInstanceOf(RuntimeFailure.Invalid.class)
        .get()
        .extracting(RuntimeFailure::getMessage)
        .asString()
        .contains("[photo] cannot grow by 1,048,577 bytes", "takes 31 MiB", "may take 32", "-Xmx");
  }

  @Test
  void stateNearItsMemoryLimitIsAHealthWarning() {
    used = 25 * MIB;
    assertThat(limit.issue(0)).isEmpty();
    used = 26 * MIB;
    assertThat(limit.issue(0)).get().extracting(HealthIssue::blocking).isEqualTo(false);
  }

  @Test
  void stateTakesOnlyWhatOtherServicesLeave() {
    allowance = new Allowance("b", 10 * MIB, 10 * MIB);
    used = 9 * MIB;

    assertThat(limit.issue(0)).isPresent();
    assertThat(limit.refusal("photo", MIB)).isEmpty();
    assertThat(limit.refusal("photo", MIB + 1).orElseThrow())
        .hasMessageContaining("the memory budget of node b leaves 10,240 KiB");
  }

  @Test
  void causalContextsCauseAWarningButNoRefusal() {
    used = 10 * MIB;

    assertThat(limit.issue(15 * MIB)).isEmpty();
    assertThat(limit.issue(30 * MIB))
        .get()
        .asString()
        .contains("takes 40 MiB", "30 MiB of the state are the ids", "reaches the limit");
    assertThat(limit.refusal("photo", 22 * MIB)).isEmpty();
  }
}
