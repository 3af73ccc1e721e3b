package io.cusinart.sharding.entity;

import io.cusinart.core.services.Mailboxes;
import io.cusinart.sharding.PassiveStateMachine;
import io.cusinart.sharding.entity.StoreCommand.Request;
import io.cusinart.sharding.entity.StoreCommand.Save;
import io.cusinart.sharding.entity.StoreCommand.Update;
import io.cusinart.sharding.entity.StoreReply.Conflict;
import io.cusinart.sharding.entity.StoreReply.Replied;
import io.cusinart.sharding.entity.StoreReply.Saved;
import io.cusinart.sharding.entity.StoreReply.State;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;

/**
 * The stored entities of one shard. Called by one thread at a time.
 *
 * <p>The leader executes the commands to an entity one after the other, on virtual threads, and
 * keeps no instance between them. Each results in one update, also if the entity refuses it:
 * otherwise a late copy of a refused command could succeed. The version in the update is a fencing
 * token: a leader that was replaced cannot overwrite a state that it has not seen.
 */
final class EntityStore implements PassiveStateMachine {

  private static final int MAX_WAITING = 10_000;

  /** Keeps the repeated commands to one slow entity from displacing those to all others. */
  private static final int MAX_WAITING_PER_ENTITY = 256;

  private final EntityHost host;
  private final Executor threads;
  private final Mailboxes mailboxes;

  /** Also read by the threads that execute commands. */
  private volatile NavigableMap<String, State> states = new ConcurrentSkipListMap<>();

  EntityStore(EntityHost host, Executor threads) {
    this.host = host;
    this.threads = threads;
    this.mailboxes = new Mailboxes(threads, MAX_WAITING, MAX_WAITING_PER_ENTITY);
  }

  private State stateOf(String key) {
    return states.getOrDefault(key, State.NONE);
  }

  @Override
  public boolean execute(byte[] request, Proposer proposer) {
    StoreCommand command = StoreCommand.decode(request);
    return mailboxes
        .offer(command.key(), () -> proposer.propose(entryFor(command).encode()).thenRun(() -> {}))
        .isPresent();
  }

  private StoreCommand entryFor(StoreCommand command) {
    if (!(command instanceof Request request)) {
      return command;
    }
    Optional<Update> update = host.execute(request, stateOf(request.key()));
    return update.isPresent() ? update.get() : new Request(request.key(), 0, new byte[0]);
  }

  @Override
  public byte[] apply(byte[] command, long timeMillis) {
    return apply(StoreCommand.decode(command)).encode();
  }

  private StoreReply apply(StoreCommand command) {
    return switch (command) {
      case Request _ -> State.NONE;
      case Update(String key, long version, byte[] state, byte[] reply) ->
          compareAndSet(key, version, state) ? new Replied(reply) : new Conflict();
      case Save(String key, long version, byte[] state) ->
          compareAndSet(key, version, state) ? new Saved(version + 1) : stateOf(key);
    };
  }

  /**
   * Returns whether an entity has the expected version, and if so stores a state that is not empty.
   */
  private boolean compareAndSet(String key, long expectedVersion, byte[] state) {
    boolean current = stateOf(key).version() == expectedVersion;
    if (current && state.length > 0) {
      states.put(key, new State(expectedVersion + 1, state));
    }
    return current;
  }

  @Override
  public CompletionStage<byte[]> queryAsync(byte[] query, long timeMillis) {
    if (StoreCommand.isRequest(query) && StoreCommand.decode(query) instanceof Request request) {
      State confirmed = stateOf(request.key());
      return CompletableFuture.supplyAsync(() -> answer(request, confirmed).encode(), threads);
    }
    return CompletableFuture.completedStage(query(query, timeMillis));
  }

  private StoreReply answer(Request query, State state) {
    return host.execute(query, state)
        .<StoreReply>map(update -> new Replied(update.reply()))
        .orElse(State.NONE);
  }

  /** Returns the state that is stored under a key. */
  @Override
  public byte[] query(byte[] query, long timeMillis) {
    return stateOf(new String(query, StandardCharsets.UTF_8)).encode();
  }

  @Override
  public Snapshot snapshot() {
    var copy = new TreeMap<>(states);
    return target -> {
      var data = new DataOutputStream(target);
      data.writeInt(copy.size());
      for (Map.Entry<String, State> each : copy.entrySet()) {
        writeBytes(each.getKey().getBytes(StandardCharsets.UTF_8), data);
        data.writeLong(each.getValue().version());
        writeBytes(each.getValue().data(), data);
      }
      data.flush();
    };
  }

  private static void writeBytes(byte[] bytes, DataOutputStream target) throws IOException {
    target.writeInt(bytes.length);
    target.write(bytes);
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    var data = new DataInputStream(snapshot);
    var restored = new ConcurrentSkipListMap<String, State>();
    for (int i = data.readInt(); i > 0; i--) {
      String key = new String(data.readNBytes(data.readInt()), StandardCharsets.UTF_8);
      long version = data.readLong();
      restored.put(key, new State(version, data.readNBytes(data.readInt())));
    }
    states = restored;
  }
}
