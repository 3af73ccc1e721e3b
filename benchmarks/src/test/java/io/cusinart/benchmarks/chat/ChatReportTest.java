package io.cusinart.benchmarks.chat;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.benchmarks.measure.Results;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ChatReportTest {

  @Test
  void theReportEndsWithTheRatiosToBareNetty() {
    var figures = new Results<ChatRow, ChatSystem>();
    figures.put(ChatRow.RATE_1, ChatSystem.CUSINART, 300);
    figures.put(ChatRow.RATE_1, ChatSystem.BARE, 600);
    figures.put(ChatRow.CROWD_RESIDENT, ChatSystem.CUSINART, 500);
    var systems = List.of(ChatSystem.CUSINART, ChatSystem.BARE);
    var plan = new ChatPlan(systems, 1, 10, 10, Duration.ofSeconds(1), List.of());

    assertThat(new ChatReport(plan, figures, List.of()).lines())
        .endsWith("", "room: 1 line in flight: 0.50 × bare Netty");
  }
}
