package io.cusinart.sharding.internal.replica;

import io.cusinart.core.Fuzz;
import io.cusinart.core.Golden;
import io.cusinart.sharding.replication.Registers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Gives malformed snapshots to the decoder of sessions. */
final class SessionSnapshotTest {

  @Test
  void snapshotIsRestoredOrRefused() throws InterruptedException {
    byte[] part = Golden.of("sharding.txt").first("snapshot-part");

    Fuzz.of(
            "sessions",
            Stream.of(Arrays.copyOfRange(part, 1, part.length)),
            IOException.class,
            input ->
                new SessionStateMachine(new Registers()).restore(new ByteArrayInputStream(input)))
        .repeatably(3_000);
  }
}
