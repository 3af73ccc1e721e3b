import io.cusinart.api.*;
import io.cusinart.core.actors.*;
import io.cusinart.core.services.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.*;

/**
 * A key-value store with two copies of each key. Start it with {@code ./cusinart up --nodes 3 --lib
 * examples/Store.java}, and connect with {@code nc localhost 4051}, 4052 or 4053.
 *
 * <p>Keys are lost if a second node dies before their copies are restored. During a partition,
 * reads may be stale, and the later write wins. The full service, {@code --service kvs}, adds
 * disks, consensus, deletion, a memory limit and TLS.
 */
public class Store extends PeerActor<Store.Message> {

  record Value(long version, String text) {}

  sealed interface Message {}

  record Get(String key, ReplyTo<Value> replyTo) implements Message {}

  record Put(String key, Value value, List<PeerId> owners, ReplyTo<Integer> replyTo)
      implements Message {}

  private static final int COPIES = 2;
  private static final int MAX_REPAIRS = 64;
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final Value ABSENT = new Value(0, "");
  private static final BinaryOperator<Value> NEWER =
      BinaryOperator.maxBy(Comparator.comparingLong(Value::version).thenComparing(Value::text));

  private final Map<String, Value> values = new HashMap<>();
  private final SequencedSet<String> keysToRepair = new LinkedHashSet<>();
  private int runningRepairs;
  private Scheduler clock;

  public Store() {
    super("peer-store", Message.class);
  }

  @Override
  protected void onStart(KernelServices node) {
    clock = node.scheduler();
    listen("127.0.0.1", 4051, this::serve);
  }

  @Override
  protected void receive(PeerId from, Message message) {
    switch (message) {
      case Get(var key, var replyTo) -> reply(replyTo, values.getOrDefault(key, ABSENT));
      case Put(var key, var value, var owners, var replyTo) -> {
        Value before = values.get(key);
        boolean changed = !values.merge(key, value, NEWER).equals(before);
        reply(replyTo, 1); // The sender adds up the copies.
        if (changed && !owners.equals(ownersOf(key))) {
          repair(Set.of(key)); // The sender sees other peers than this one.
        }
      }
    }
  }

  @Override
  protected void onPeerUp(PeerId peer) {
    repair(values.keySet());
  }

  @Override
  protected void onPeerDown(PeerId peer) {
    for (String key : values.keySet()) {
      if (rank(peer, key) < rank(ownersOf(key).getLast(), key)) {
        keysToRepair.addFirst(key); // The peer was an owner, so this may be the only copy.
      }
    }
    repair(values.keySet());
  }

  /** Copies keys to their owners, a few at a time so that no mailbox overflows. */
  private void repair(Set<String> keys) {
    keysToRepair.addAll(keys);
    while (runningRepairs < MAX_REPAIRS && !keysToRepair.isEmpty()) {
      String key = keysToRepair.removeFirst();
      Value value = values.get(key);
      List<PeerId> owners = ownersOf(key);
      List<PeerId> others = owners.stream().filter(owner -> !owner.equals(self())).toList();
      if (!others.isEmpty()) {
        runningRepairs++;
        askAll(others, replyTo -> new Put(key, value, owners, replyTo), Integer::sum)
            .whenCompleteAsync((_, failure) -> onRepaired(key, value, owners, failure), this);
      }
    }
  }

  private void onRepaired(String key, Value value, List<PeerId> owners, Throwable failure) {
    runningRepairs--;
    boolean done = failure == null && owners.equals(ownersOf(key));
    if (done && !owners.contains(self()) && values.remove(key, value)) {
      keysToRepair.remove(key);
    }
    repair(done || !values.containsKey(key) ? Set.of() : Set.of(key));
  }

  /** Rendezvous hashing: when a peer comes or goes, each key keeps one of its owners. */
  private List<PeerId> ownersOf(String key) {
    Comparator<PeerId> byRank = Comparator.comparingLong(peer -> rank(peer, key));
    return peers().stream().sorted(byRank).limit(COPIES).toList();
  }

  private static long rank(PeerId peer, String key) {
    return new SplittableRandom((peer.id() + key).hashCode()).nextLong();
  }

  /** Asks both owners, because a new one may not have its copy yet. */
  private CompletionStage<Value> read(String key) {
    return askAll(ownersOf(key), replyTo -> new Get(key, replyTo), NEWER);
  }

  private CompletionStage<Integer> write(String key, Value value) {
    List<PeerId> owners = ownersOf(key);
    return askAll(owners, replyTo -> new Put(key, value, owners, replyTo), Integer::sum);
  }

  private <R> CompletionStage<R> askAll(
      List<PeerId> owners, Function<ReplyTo<R>, Message> request, BinaryOperator<R> merge) {
    return owners.stream()
        .map(owner -> ask(owner, request, TIMEOUT))
        .reduce((first, second) -> first.thenCombine(second, merge))
        .orElseThrow();
  }

  /** If an owner goes down, repeats a call once the actor has learned of that. Blocks. */
  private <R> R await(Supplier<CompletionStage<R>> call) {
    return Stages.join(call.get().exceptionallyComposeAsync(_ -> call.get(), this));
  }

  /** Returns the value of a key. Blocks, so it is for clients and tasks, not for the actor. */
  public Optional<String> get(String key) {
    Value value = await(() -> read(key));
    return value.equals(ABSENT) ? Optional.empty() : Optional.of(value.text());
  }

  /** Stores a value, and returns the number of its copies. Blocks. */
  public int set(String key, String text) {
    long version = Math.max(clock.currentTimeMillis(), await(() -> read(key)).version() + 1);
    return await(() -> write(key, new Value(version, text)));
  }

  /** Returns the number of keys on this peer. */
  public CompletionStage<Integer> count() {
    return CompletableFuture.supplyAsync(values::size, this);
  }

  private void serve(LineConnection client) {
    for (String line = client.readLine(); line != null; line = client.readLine()) {
      try {
        client.send(answer(line.strip().split("\\s+", 3)));
      } catch (RuntimeFailure failure) {
        client.send("ERROR " + failure.getMessage());
      }
    }
  }

  private String answer(String[] words) {
    if (words[0].equals("set") && words.length == 3) {
      return set(words[1], words[2]) == COPIES ? "OK" : "WARNING only this node has a copy";
    } else if (words[0].equals("get") && words.length == 2) {
      return get(words[1]).orElse("(not found)");
    } else if (words[0].equals("count") && words.length == 1) {
      return Stages.join(count()) + " keys on " + self();
    }
    return "ERROR the commands are: set KEY VALUE, get KEY, count";
  }
}
