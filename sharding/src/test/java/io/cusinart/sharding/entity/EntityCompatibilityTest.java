package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ReleasedData;
import io.cusinart.sharding.ShardSettings;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens a data directory that version ea3c4411 left after a crash: the orders 1 to 30, partly in
 * snapshots and partly in logs. The archive never changes; later formats get their own.
 */
@Tag("cluster")
@Timeout(120)
final class EntityCompatibilityTest {

  enum Level {
    NEW,
    GOLD
  }

  sealed interface Payment {}

  record Card(String number) implements Payment {}

  record Cash() implements Payment {}

  record Line(BigDecimal amount, Instant at, Optional<LocalDate> due) {}

  record Order(
      long cents,
      double rate,
      UUID token,
      Duration notice,
      List<Line> lines,
      Map<Integer, Level> marks,
      Payment payment)
      implements Holder<Order> {

    /** The first format stored this result too, and then failed to read it. */
    public List<Line> getLatestFirst() {
      return lines.reversed();
    }
  }

  private static Order order(int i) {
    var line =
        new Line(
            BigDecimal.valueOf(i * 10L, 2),
            Instant.ofEpochSecond(i - 5L, i),
            Optional.of(LocalDate.ofEpochDay(i)).filter(_ -> i % 3 == 0));
    return new Order(
        (1L << 40) + i,
        i / 7.0,
        new UUID(1, i),
        Duration.ofMillis(i - 5L),
        List.of(line),
        Map.of(-i, i < 9 ? Level.NEW : Level.GOLD),
        i % 2 == 0 ? new Cash() : new Card("値" + i));
  }

  @Test
  void entitiesOfTheFirstFormatCanBeReadChangedAndDeleted(@TempDir Path directory)
      throws IOException {
    ReleasedData.unpack("entities-ea3c4411", directory);
    var shards =
        ShardSettings.DEFAULT.withSpace(new HashSpace(2, 3)).withTimeout(Duration.ofMinutes(1));
    try (var node =
            Cusinart.start(
                NodeSettings.defaults()
                    .withName("one")
                    .withPort(0)
                    .withData(directory.toString()));
        var entities = Entities.open(node.services(), shards)) {
      var orders = entities.stored("order", order(0));
      for (int i = 1; i <= 30; i++) {
        assertThat(orders.ask("鍵/" + i, Holder.SHOW).join()).isEqualTo(order(i).toString());
      }
      orders.ask("鍵/1", order(31), "key").join();
      orders.delete("鍵/2").join();

      assertThat(entities.admin().show("order", "鍵/1").orElseThrow())
          .contains("値31")
          .doesNotContain("latestFirst");
      assertThat(orders.count().join()).isEqualTo(29);
    }
  }
}
