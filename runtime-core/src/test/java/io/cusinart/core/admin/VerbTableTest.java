package io.cusinart.core.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.services.Admin.Command;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class VerbTableTest {
  private final VerbTable one = VerbTable.EMPTY.withQuery("list", _ -> "[]");
  private final VerbTable three =
      one.withQuery("echo", json -> json)
          .withChange("delete", _ -> CompletableFuture.completedStage("1"));

  @Test
  void eachVerbHasItsFunctionAndItsRole() {
    assertThat(three.handle(new Command("echo", "7"))).isCompletedWithValue("7");
    assertThat(three.changes("echo")).isFalse();
    assertThat(three.changes("delete")).isTrue();
  }

  @Test
  void unknownVerbIsAnsweredWithTheKnownOnes() {
    assertThatThrownBy(() -> one.handle(new Command("lst", "{}")))
        .hasMessage("the verb must be list but is [lst]");
    assertThatThrownBy(() -> three.handle(new Command("lst", "{}")))
        .hasMessage("the verb must be list, echo or delete but is [lst]");
    VerbTable own = VerbTable.refusingWith("no [%s], only %s").withQuery("list", _ -> "[]");
    assertThatThrownBy(() -> own.handle(new Command("%d", "{}"))).hasMessage("no [%d], only list");
  }
}
