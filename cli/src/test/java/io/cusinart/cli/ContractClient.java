package io.cusinart.cli;

import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Stages;
import io.cusinart.api.state.ORMap;
import io.cusinart.api.state.StateManager;
import io.cusinart.files.ObjectStore;
import io.cusinart.kvs.KvsClient;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.log.CommitLogRecord;
import io.cusinart.log.CommitLogs;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.entity.Entity;
import io.cusinart.sharding.entity.EntityType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The six clients, each as a store of single bytes in named places. */
enum ContractClient {
  ENGINE(ExecutionEngine.class),
  STATE(StateManager.class),
  ENTITIES(Entities.class),
  KVS(KvsClient.class),
  LOG(CommitLogs.class),
  FILES(ObjectStore.class);

  final Class<?> type;

  ContractClient(Class<?> type) {
    this.type = type;
  }

  /** Returns the calls to a place through an object of this {@link #type}. */
  Calls at(String place, Object client) {
    return switch (this) {
      case ENGINE -> new EngineCalls((ExecutionEngine) client, place);
      case STATE -> new StateCalls((StateManager) client, place);
      case ENTITIES ->
          new EntityCalls(((Entities) client).stored("bytes", new ByteList(List.of())), place);
      case KVS -> new KvsCalls((KvsClient) client, place);
      case LOG -> new LogCalls((CommitLogs) client, place);
      case FILES -> new FileCalls((ObjectStore) client, place);
    };
  }

  interface Calls {
    default void create() {}

    /** Starts to store an array of one byte. */
    CompletionStage<?> write(byte[] array);

    /** Returns the stored bytes, by the client's blocking calls. */
    List<Byte> read();

    /** Makes a blocking call that fails. */
    void fail();

    /** Returns objects of the client's own types, after a write. */
    default List<?> values() {
      return read();
    }
  }

  private record EngineCalls(ExecutionEngine engine, String place) implements Calls {
    @Override
    public CompletionStage<?> write(byte[] array) {
      String name = "tasks-" + place;
      return engine
          .submit(
              (input, task) -> {
                var _ = Stages.join(new StateCalls(task.state(), name).write(input));
                return true;
              },
              array)
          .result();
    }

    @Override
    public List<Byte> read() {
      return engine
          .submit((name, task) -> new StateCalls(task.state(), name).read(), "tasks-" + place)
          .join();
    }

    @Override
    public void fail() {
      var _ = engine.submit((text, _) -> Integer.parseInt(text), place).join();
    }
  }

  private record StateCalls(StateManager state, String place) implements Calls {
    private ORMap<Byte, byte[]> map() {
      return state.orMap(place);
    }

    @Override
    public CompletionStage<?> write(byte[] array) {
      return map().put(array[0], array);
    }

    @Override
    public List<Byte> read() {
      return map().blocking().get().values().stream().map(each -> each[0]).toList();
    }

    @Override
    public void fail() {
      var _ = state.flag(place).blocking().get();
    }

    @Override
    public List<?> values() {
      return List.of(state.entry(place).orElseThrow());
    }
  }

  /** Adds the byte of a command, if it has one. */
  record ByteList(List<Byte> bytes) implements Entity<ByteList, byte[], List<Byte>> {
    @Override
    public Next<ByteList, List<Byte>> on(byte[] array) {
      return array.length == 0
          ? reply(bytes)
          : save(new ByteList(Stream.concat(bytes.stream(), Stream.of(array[0])).toList()), bytes);
    }
  }

  private record EntityCalls(EntityType<byte[], List<Byte>> lists, String place) implements Calls {
    @Override
    public CompletionStage<?> write(byte[] array) {
      return lists.ask(place, array);
    }

    @Override
    public List<Byte> read() {
      return Stages.join(lists.ask(place, new byte[0]));
    }

    @Override
    public void fail() {
      var _ = Stages.join(lists.ask(place, new byte[0], ""));
    }
  }

  private record KvsCalls(KvsClient client, String place) implements Calls {
    /** The hash tag puts all calls into the batches of one shard. */
    private String key(Object suffix) {
      return "{" + place + "}" + suffix;
    }

    @Override
    public CompletionStage<?> write(byte[] array) {
      return client.put(Bytes.of(key(array[0])), Bytes.of(array));
    }

    @Override
    public List<Byte> read() {
      return client
          .blocking()
          .scan(key("*"))
          .map(each -> client.blocking().get(each).orElseThrow().bytes().array()[0])
          .toList();
    }

    @Override
    public void fail() {
      var _ = client.blocking().increment(Bytes.of(key(0)), 1);
    }

    @Override
    public List<?> values() {
      Bytes key = Bytes.of(key(0));
      return List.of(
          key,
          Bytes.EMPTY,
          client.blocking().get(key),
          client.blocking().put(key, key),
          client.asMap().keySet());
    }
  }

  private record LogCalls(CommitLogs logs, String place) implements Calls {
    @Override
    public void create() {
      var _ = logs.create(place);
    }

    @Override
    public CompletionStage<?> write(byte[] array) {
      return logs.get(place).append(List.of(CommitLogRecord.of(null, array)));
    }

    @Override
    public List<Byte> read() {
      return values().stream().map(each -> (byte) each.text().charAt(0)).toList();
    }

    @Override
    public void fail() {
      logs.delete("missing");
    }

    @Override
    public List<CommitLogRecord> values() {
      return Stages.join(logs.create(place).read(0, 1_000));
    }
  }

  private record FileCalls(ObjectStore store, String place) implements Calls {
    @Override
    public void create() {
      store.createBucket(place);
    }

    @Override
    public CompletionStage<?> write(byte[] array) {
      return CompletableFuture.completedStage(store.put(place, "file-" + array[0], array));
    }

    @Override
    public List<Byte> read() {
      return store.list(place, "").stream().map(each -> firstByteOf(each.key())).toList();
    }

    private byte firstByteOf(String key) {
      ByteBuffer target = ByteBuffer.allocate(1);
      var _ = store.read(place, key, 0, target);
      return target.get(0);
    }

    @Override
    public void fail() {
      var _ = firstByteOf("missing");
    }

    @Override
    public List<?> values() {
      return List.of(store.list(place, ""), store.splits(place, ""));
    }
  }
}
