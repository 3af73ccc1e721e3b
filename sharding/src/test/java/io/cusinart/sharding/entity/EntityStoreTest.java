package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.sharding.entity.StoreCommand.Request;
import io.cusinart.sharding.entity.StoreCommand.Save;
import io.cusinart.sharding.entity.StoreCommand.Update;
import io.cusinart.testkit.services.SimulatedCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the state machine of stored entities and its bytes. */
final class EntityStoreTest {

  private static final HexFormat HEX = HexFormat.of();
  private static final byte[] STATE = HEX.parseHex("08011201a0");
  private static final byte[] REPLY = {7};

  private final EntityStore store =
      storeOf(new SimulatedCluster(1, 1).node(1).services(), EntitySettings.DEFAULT);

  static EntityStore storeOf(KernelServices node, EntitySettings settings) {
    return new EntityStore(
        new EntityStore.Context(
            new EntityHost(),
            new EntityMemory(node, settings),
            _ -> Optional.empty(),
            settings::keyRetention,
            node.scheduler()),
        new DueTaskHealth());
  }

  private String apply(StoreCommand command) {
    return HEX.formatHex(store.apply(command.encode(), 0));
  }

  @Test
  void commandsAndRepliesHaveTheBytesOfTheProtocolPage() throws IOException {
    String page =
        Files.readString(Path.of("../docs/internals/protocols/entities.md")).replace(" ", "");

    for (StoreCommand each :
        List.of(
            new Save("t/a", 0, STATE),
            new Update("t/a", 1, STATE, REPLY),
            new Update("t/a", 2, new byte[0], REPLY),
            new Update("t/a", 0, STATE, REPLY),
            new Request("t/a", 5, new byte[] {9}),
            new StoreOperation.Delete("t/a"))) {
      assertThat(page).contains("`" + HEX.formatHex(each.encode()) + "`|`" + apply(each) + "`");
      assertThat(StoreCommand.decode(each.encode())).usingRecursiveComparison().isEqualTo(each);
    }
  }

  @Test
  void replacedLeaderNeitherOverwritesAStateNorRefusesFromAnOldOne() {
    String conflict = HEX.formatHex(new StoreReply.Conflict().encode());
    apply(new Update("t/a", 0, STATE, REPLY));

    assertThat(apply(new Update("t/a", 0, HEX.parseHex("0801"), REPLY))).isEqualTo(conflict);
    assertThat(apply(new Update("t/a", 0, new byte[0], REPLY))).isEqualTo(conflict);
    assertThat(store.query("t/a".getBytes(StandardCharsets.UTF_8), 0)).endsWith(STATE);
  }

  @Test
  void snapshotKeepsItsBytesAndVersions() throws IOException {
    byte[] snapshot =
        HEX.parseHex("00000001" + "00000003742f61" + "0000000000000004" + "0000000508011201a0");
    var written = new ByteArrayOutputStream();

    store.restore(new ByteArrayInputStream(snapshot));
    store.snapshot().writeTo(written);

    assertThat(written.toByteArray()).isEqualTo(snapshot);
    assertThat(apply(new Save("t/a", 4, STATE))).isEqualTo("0000000000000005");
  }

  @Test
  void damagedCommandIsDecodedOrRefusedAsMalformed() {
    var random = new Random(1);
    byte[] whole = new Update("t/a", 1, STATE, REPLY).encode();
    int refused = 0;
    for (int i = 0; i < 2_000; i++) {
      byte[] damaged = Arrays.copyOf(whole, 1 + random.nextInt(whole.length));
      damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
      try {
        var _ = StoreCommand.decode(damaged);
      } catch (ProtocolFailure _) {
        refused++;
      }
    }
    assertThat(refused).isPositive();
  }

  @Test
  void snapshotKeepsReceiptsAndFencesUpdatesOfADeletedEntity() throws IOException {
    var keyed = new StoreOperation.Commit("t/a", 0, STATE, false, REPLY, "key", 1_000);
    String first = apply(keyed);
    apply(new StoreOperation.Delete("t/a"));
    var written = new ByteArrayOutputStream();
    store.snapshot().writeTo(written);
    store.restore(new ByteArrayInputStream(written.toByteArray()));
    apply(new Save("t/a", 0, STATE));

    assertThat(apply(keyed)).isEqualTo(first);
    assertThat(apply(new Update("t/a", 1, STATE, REPLY)))
        .isEqualTo(HEX.formatHex(new StoreReply.Conflict().encode()));
    apply(new StoreOperation.Delete("t/a"));
    store.apply(store.dueCommand(60_000).orElseThrow(), 60_000);
    assertThat(store.sizeBytes()).isZero();
  }

  @Test
  void saveBeyondTheMemoryLimitIsRefused() {
    var cluster = new SimulatedCluster(1, 1);
    var full = storeOf(cluster.node(1).services(), EntitySettings.DEFAULT.withMaxMemoryBytes(1));
    full.apply(new Save("t/a", 0, STATE).encode(), 0);
    var reply = new CompletableFuture<byte[]>();
    full.execute(
        new Save("t/a", 1, HEX.parseHex("08011202bfff")).encode(),
        entry -> {
          reply.complete(full.apply(entry, 0));
          return reply;
        });

    assertThat(StoreReply.decode(cluster.await(reply))).isInstanceOf(StoreReply.Refused.class);
  }
}
