package io.cusinart.kvs.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.cusinart.kvs.store.Operation.Condition;
import io.cusinart.kvs.store.Operation.DeadlineChange;
import io.cusinart.kvs.store.Operation.Lifetime;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Compares the state machine with a plain map, over random operations from a printed seed. */
final class StoreModelTest {

  private static final int STEPS = 60_000;

  private record Value(Bytes bytes, long deadline) {}

  /** A store as one would write it without regard to memory, time or snapshots. */
  private static final class Model {
    final TreeMap<Bytes, Value> values = new TreeMap<>();

    void expire(long time) {
      values.values().removeIf(value -> value.deadline <= time);
    }

    String apply(Operation operation, long time) {
      expire(time);
      return switch (operation) {
        case Operation.Get get -> {
          Value value = values.get(get.key());
          yield value == null ? "absent" : "value " + value.bytes;
        }
        case Operation.Put put -> {
          Value old = values.get(put.key());
          if (put.condition().kind() == Condition.Kind.ABSENT && old != null) {
            yield "refused";
          }
          long deadline =
              switch (put.lifetime().type()) {
                case UNLIMITED -> Long.MAX_VALUE;
                case KEPT -> old == null ? Long.MAX_VALUE : old.deadline;
                case LIMITED -> time + put.lifetime().millis();
              };
          values.put(put.key(), new Value(put.value(), deadline));
          yield old == null ? "new" : "replaced";
        }
        case Operation.Delete delete -> values.remove(delete.key()) == null ? "absent" : "deleted";
        case Operation.Increment increment -> {
          Value old = values.get(increment.key());
          long sum = increment.delta() + (old == null ? 0 : Long.parseLong(old.bytes.toString()));
          long deadline = old == null ? Long.MAX_VALUE : old.deadline;
          values.put(increment.key(), new Value(Bytes.of(Long.toString(sum)), deadline));
          yield "sum " + sum;
        }
        case Operation.Expire expire -> {
          Value old = values.get(expire.key());
          if (old != null) {
            values.put(expire.key(), new Value(old.bytes, time + expire.lifetime().millis()));
          }
          yield old == null ? "absent" : "expires";
        }
        case Operation.Count _ -> "count " + values.size();
        default -> throw new IllegalArgumentException(operation.toString());
      };
    }
  }

  private static String describe(Operation operation, OperationResult result) {
    return switch (result.status()) {
      case ABSENT -> "absent";
      case REFUSED -> "refused";
      case DONE ->
          switch (operation) {
            case Operation.Get _ -> "value " + result.value();
            case Operation.Put _ -> result.number() == 1 ? "new" : "replaced";
            case Operation.Delete _ -> "deleted";
            case Operation.Increment _ -> "sum " + result.number();
            case Operation.Expire _ -> "expires";
            case Operation.Count _ -> "count " + result.number();
            default -> throw new IllegalArgumentException(operation.toString());
          };
      default -> result.status().toString();
    };
  }

  private static Operation randomOperation(Random random) {
    Bytes key = Bytes.of("key" + random.nextInt(1_000));
    Bytes value = Bytes.of(Integer.toString(random.nextInt(100)));
    return switch (random.nextInt(10)) {
      case 0, 1 -> new Operation.Get(key, true);
      case 2 -> new Operation.Put(key, value, Condition.ABSENT, Lifetime.UNLIMITED, false);
      case 3 -> new Operation.Put(key, value, Condition.NONE, Lifetime.KEPT, false);
      case 4, 5 ->
          new Operation.Put(
              key, value, Condition.NONE, Lifetime.ofMillis(1 + random.nextInt(2_000)), false);
      case 6 -> new Operation.Delete(key, Condition.NONE, false);
      case 7 -> new Operation.Increment(key, random.nextInt(20) - 10);
      case 8 ->
          new Operation.Expire(
              key, Lifetime.ofMillis(random.nextInt(500)), DeadlineChange.ANY, false);
      default -> new Operation.Count(false);
    };
  }

  private static StoreBatch batchOf(Operation... operations) {
    return new StoreBatch(List.of(operations), List.of(), false, StoreBatch.Limits.NONE);
  }

  private static byte[] snapshotOf(StoreStateMachine machine) throws IOException {
    var target = new ByteArrayOutputStream();
    machine.snapshot().writeTo(target);
    return target.toByteArray();
  }

  /** Returns all keys, scanned in steps of random size. */
  private static Set<Bytes> scan(StoreStateMachine machine, Random random, long time) {
    var found = new TreeSet<Bytes>();
    long position = 0;
    do {
      var scan = new Operation.Scan(position, 1 + random.nextInt(50), Bytes.EMPTY);
      byte[] reply = machine.apply(BatchCodec.encode(batchOf(scan)), time);
      OperationResult result = BatchCodec.decodeReply(reply).results().getFirst();
      assertThat(result.keys()).as("keys without doubles").allMatch(found::add);
      position = result.number();
    } while (position != 0);
    return found;
  }

  @Test
  void storeBehavesLikeAMapThroughSnapshotsAndExpiry() throws IOException {
    long seed = TestSeed.get();
    var random = new Random(seed);
    var model = new Model();
    var machine = new StoreStateMachine();
    var replica = new StoreStateMachine();
    long time = 1_000;

    for (int i = 0; i < STEPS; i++) {
      time += random.nextInt(3);
      Operation operation = randomOperation(random);
      byte[] command = BatchCodec.encode(batchOf(operation));

      byte[] reply = machine.apply(command, time);

      assertThat(replica.apply(command, time)).isEqualTo(reply);
      OperationResult result = BatchCodec.decodeReply(reply).results().getFirst();
      assertThat(describe(operation, result))
          .as("step %d of cusinart.test.seed=%d: %s", i, seed, operation)
          .isEqualTo(model.apply(operation, time));
      if (i % 5_000 == 0) {
        model.expire(time);
        assertThat(scan(machine, random, time)).isEqualTo(model.values.keySet());
        assertThat(scan(replica, random, time)).isEqualTo(model.values.keySet());
        byte[] snapshot = snapshotOf(machine);
        assertThat(snapshotOf(replica)).as("snapshots of two replicas").isEqualTo(snapshot);
        replica = new StoreStateMachine();
        replica.restore(new ByteArrayInputStream(snapshot));
        assertThat(snapshotOf(replica)).as("snapshot of the restored replica").isEqualTo(snapshot);
      }
    }
    assertThat(Objects.requireNonNull(model.values).size()).isPositive();
  }
}
