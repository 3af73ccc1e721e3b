package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.cusinart.sharding.entity.StoreCommand.Save;
import io.cusinart.sharding.entity.StoreOperation.Delete;
import io.cusinart.sharding.entity.StoreOperation.Export;
import io.cusinart.sharding.entity.StoreOperation.Item;
import io.cusinart.sharding.entity.StoreOperation.Page;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The reading of one type from the table of a shard. */
@Tag("pure")
final class TypeScanTest {

  /** About 30 of these fill a page. */
  private static final byte[] STATE = new byte[8_000];

  private final EntityTable table = new EntityTable();
  private int pagesRead;

  private void save(String key) {
    table.apply(new Save(key, table.stateOf(key).version(), STATE), 0);
  }

  private void saveMany(String type, int count) {
    IntStream.range(0, count).forEach(i -> save(type + "/" + i));
  }

  private Page readPage(Export position) {
    pagesRead++;
    return table.export(position, 0);
  }

  private static List<String> keysOf(String type, Function<Export, Page> pages) {
    return new TypeScan(type, pages).states().map(Item::key).toList();
  }

  @Test
  void scanHasTheExtremeIdsOfItsTypeButNoNeighboursOrReceipts() {
    List<String> own = List.of("m/", "m//", "m/a", "m/\uffff");
    own.forEach(this::save);
    List.of("l/a", "m-/a", "m./a", "m0/a", "mm/a").forEach(this::save);
    saveMany("m.\uffff", 100);
    table.receipts().add("m/a", "payment", new byte[1], 1_000);
    table.receipts().add("m/deleted", "payment", new byte[1], 1_000);

    assertThat(keysOf("m", this::readPage)).isEqualTo(own);
    assertThat(keysOf("none", this::readPage)).isEmpty();
  }

  @Test
  void scanReadsPagesWhenItNeedsThemAndOnlyThoseOfItsType() {
    List.of("a", "m", "z").forEach(type -> saveMany(type, 300));

    var states = new TypeScan("m", this::readPage).states().iterator();
    assertThat(states.next().key()).isEqualTo("m/0");
    assertThat(pagesRead).isOne();

    states.forEachRemaining(_ -> {});
    assertThat(pagesRead).isBetween(9, 11);
  }

  @Test
  void changesBetweenPagesNeitherRepeatNorHideAnEntity() {
    var random = new Random(TestSeed.get());
    saveMany("m", 1_000);
    Set<String> lasting = new HashSet<>(keysOf("m", this::readPage));

    List<String> read =
        keysOf(
            "m",
            position -> {
              lasting.remove(position.key());
              table.apply(new Delete(position.key()), 0);
              for (int i = 0; i < 20; i++) {
                String deleted = "m/" + random.nextInt(2_000);
                lasting.remove(deleted);
                table.apply(new Delete(deleted), 0);
                save("m/" + random.nextInt(2_000));
              }
              return readPage(position);
            });

    assertThat(read).doesNotHaveDuplicates().isSorted().containsAll(lasting);
  }
}
