package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.sharding.entity.StoreOperation.LeaseDue;
import io.cusinart.sharding.entity.StoreOperation.TaskEnd;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the leader's decisions about due entities. */
final class DueLeasesTest {

  private final EntityTable table = new EntityTable();
  private final DueLeases leases = new DueLeases(table.dueIndex(), new DueTaskHealth());

  static byte[] stateDueAt(@Nullable Instant time) {
    Due state = () -> Optional.ofNullable(time);
    return DueTimeCodec.append("", state, new byte[] {8, 1});
  }

  private void save(@Nullable Instant time) {
    table.apply(new StoreCommand.Save("t/a", table.stateOf("t/a").version(), stateDueAt(time)), 0);
  }

  private List<DueEntity> poll(long holder, long second, String... running) {
    return leases
        .handle(new LeaseDue("t", holder, List.of(), List.of(running), 1), second * 1_000)
        .entities();
  }

  private void end(long holder, long second, DueEntity entity) {
    var ended = List.of(new TaskEnd(entity.id(), entity.version(), null));
    leases.handle(new LeaseDue("t", holder, ended, List.of(), 0), second * 1_000);
  }

  @Test
  void leaseLastsWhileItIsRenewedAndOnlyItsHolderEndsIt() {
    save(Instant.EPOCH);
    DueEntity first = poll(1, 0).getFirst();
    save(null);
    save(Instant.EPOCH);

    assertThat(poll(2, 1)).isEmpty();
    assertThat(poll(1, 10, "a")).isEmpty();
    assertThat(poll(2, 24)).isEmpty();
    assertThat(poll(2, 25)).hasSize(1);
    end(1, 26, first);
    assertThat(poll(1, 30)).isEmpty();
  }

  @Test
  void entityThatSavesAndStaysDueHasOneTaskEachSecond() {
    save(Instant.EPOCH);
    for (int second = 0; second < 5; second++) {
      DueEntity entity = poll(1, second).getFirst();
      save(Instant.EPOCH);
      end(1, second, entity);
      assertThat(poll(1, second)).isEmpty();
    }
  }

  @Test
  void indexCountsAsMemoryUntilTheEntityIsDeleted() {
    save(null);
    long plain = table.sizeBytes();
    save(Instant.MAX);
    assertThat(table.sizeBytes()).isGreaterThan(plain + 200);
    table.apply(new StoreOperation.Delete("t/a"), 0);
    assertThat(table.sizeBytes()).isZero();
  }
}
