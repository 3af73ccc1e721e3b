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
 * Opens data directories that earlier versions left after a crash. That of ea3c4411 has the orders
 * 1 to 30, partly in snapshots and partly in logs. The archives never change; later formats get
 * their own.
 */
@Tag("cluster")
@Timeout(120)
final class EntityCompatibilityTest {

  private static final ShardSettings SHARDS =
      ShardSettings.DEFAULT.withSpace(new HashSpace(2, 3)).withTimeout(Duration.ofMinutes(1));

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

  record Sum(long total) implements Entity<Sum, Integer, Long> {
    @Override
    public Next<Sum, Long> on(Integer summand) {
      return save(new Sum(total + summand), total + summand);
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

  private static NodeSettings settingsWith(Path directory) {
    return NodeSettings.defaults().withName("one").withPort(0).withData(directory.toString());
  }

  /** The logs have batches that added the numbers from 1 to 100, each with an idempotency key. */
  @Test
  void batchesWithIdempotencyKeysKeepTheirStates(@TempDir Path directory) throws IOException {
    ReleasedData.unpack("entities-9b7655d3", directory);
    try (var node = Cusinart.start(settingsWith(directory));
        var entities = Entities.open(node.services(), SHARDS)) {
      var sums = entities.stored("sum", new Sum(0));

      assertThat(sums.ask("a", 1).join()).isEqualTo(5_051);
      assertThat(sums.ask("b", 2, "new key").join()).isEqualTo(5_052);
    }
  }

  @Test
  void entitiesOfTheFirstFormatCanBeReadChangedAndDeleted(@TempDir Path directory)
      throws IOException {
    ReleasedData.unpack("entities-ea3c4411", directory);
    try (var node = Cusinart.start(settingsWith(directory));
        var entities = Entities.open(node.services(), SHARDS)) {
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
