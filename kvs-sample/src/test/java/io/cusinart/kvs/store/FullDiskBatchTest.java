package io.cusinart.kvs.store;

import static io.cusinart.kvs.store.OperationResult.Status.DONE;
import static io.cusinart.kvs.store.OperationResult.Status.FULL;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.kvs.store.Operation.Condition;
import io.cusinart.kvs.store.Operation.Lifetime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FullDiskBatchTest {

  private static final Bytes KEY = Bytes.of("k");
  private static final Bytes LARGE = Bytes.of(new byte[2 << 20]);
  private static final Operation PUT =
      new Operation.Put(KEY, LARGE, Condition.NONE, Lifetime.KEPT, false);
  private static final Operation GET = new Operation.Get(KEY, true);
  private static final Operation DELETE = new Operation.Delete(KEY, Condition.NONE, false);

  private final StoreStateMachine shard = new StoreStateMachine();
  private final List<Operation> sent = new ArrayList<>();

  private static StoreBatch batchOf(Operation... operations) {
    return new StoreBatch(List.of(operations), List.of(), false, StoreBatch.Limits.NONE);
  }

  private BatchReply apply(StoreBatch batch) {
    return BatchCodec.decodeReply(shard.apply(BatchCodec.encode(batch), 0));
  }

  private List<OperationResult.Status> sendToFullDisk(Operation... operations) {
    var limited = new FullDiskBatch(batchOf(operations));
    limited.allowedPart().ifPresent(part -> sent.addAll(part.operations()));
    BatchReply reply =
        limited
            .allowedPart()
            .map(this::apply)
            .map(limited::completeReply)
            .orElseGet(limited::refusal);
    return reply.results().stream().map(OperationResult::status).toList();
  }

  @Test
  void refusedValuesNeverReachTheLog() {
    var _ = apply(batchOf(PUT));

    assertThat(sendToFullDisk(PUT, PUT)).containsExactly(FULL, FULL);
    assertThat(sendToFullDisk(PUT, DELETE, PUT)).containsExactly(FULL, DONE, FULL);
    assertThat(sent).containsExactly(DELETE);
  }

  @Test
  void replyEndsAtTheFirstOperationThatWasNotCarriedOut() {
    var _ = apply(batchOf(PUT));

    assertThat(sendToFullDisk(GET, PUT, DELETE, PUT)).containsExactly(DONE, FULL);
    assertThat(shard.size()).isOne();
  }
}
