package io.cusinart.sharding.entity;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.node.IncarnationListener;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.ObjectCodec;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import io.cusinart.sharding.entity.EntityActor.Answer;
import io.cusinart.sharding.entity.EntityActor.Outcome;
import io.cusinart.sharding.replication.RaftShards;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The way to the in-memory entities of one type, with a region in each incarnation of the node. A
 * thin client has no region, and workers forward its commands. Thread-safe.
 *
 * <p>Pekko drops messages during a hand-off, so a command is sent again until it has an answer.
 */
final class InMemoryEntities implements IncarnationListener {

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(15);
  private static final int MAX_ID_BYTES = 1_024;

  private final String type;
  private final ObjectCodec objects;
  private final Predicate<NodeId> canRun;
  private final Optional<Duration> idle;
  private final RaftShards table;
  private final ActorAccess actors;
  private final EntityRoute forwarded;
  private final Scheduler scheduler;
  private final Membership membership;
  private final long declaredNanos;
  private final long caller = new SecureRandom().nextLong();
  private final AtomicLong numbers = new AtomicLong();

  /** Empty while the node is no member. */
  private volatile Optional<EntityRoute> route = Optional.empty();

  /** Empty while the region is a standby; see {@link InMemoryTypes}. */
  private volatile Optional<EntityDefinition<?, ?, ?>> definition = Optional.empty();

  InMemoryEntities(
      String type,
      Optional<Duration> idle,
      RaftShards table,
      KernelServices node,
      Predicate<NodeId> canRun,
      EntityRoute forwarded) {
    this.type = type;
    this.objects = node.objects();
    this.canRun = canRun;
    this.idle = idle;
    this.table = table;
    this.actors = ActorAccess.of(node);
    this.forwarded = forwarded;
    this.scheduler = node.scheduler();
    this.membership = node.membership();
    this.declaredNanos = scheduler.nanoTime();
  }

  /** Sets the definition; returns false if one with another initial state is set. */
  synchronized boolean declare(EntityDefinition<?, ?, ?> declared) {
    EntityDefinition<?, ?, ?> first = definition.orElse(declared);
    definition = Optional.of(first);
    return first.initial().declared().equals(declared.initial().declared());
  }

  @Override
  public void began(NodeInfo self) {
    if (!actors.hasActors()) {
      route = Optional.of(forwarded);
      return;
    }
    var policy =
        new AllocationPolicy(
            shard -> table.firstOwnerOf(shard).filter(_ -> isTableComplete()), canRun);
    route =
        Optional.of(
            EntityRegion.start(
                actors.actors(),
                type,
                EntityActor.whenDeclared(() -> definition, self.id()),
                policy,
                idle));
    if (self.worker()) {
      allocateShards();
    }
  }

  /** Returns the region of the current incarnation; empty if there is none. */
  Optional<EntityRoute> region() {
    return route.filter(each -> !each.equals(forwarded));
  }

  /**
   * Has all shards allocated as soon as there is a table, because the coordinator allocates none
   * while a node is unreachable.
   */
  private void allocateShards() {
    if (route.orElse(null) instanceof EntityRegion region) {
      if (isTableComplete()) {
        IntStream.range(0, table.count()).forEach(region::allocate);
      } else {
        var _ = scheduler.after(RETRY_INTERVAL, this::allocateShards);
      }
    }
  }

  /**
   * Returns whether the table names all workers, or they have had their time to start. A shard
   * placed before would soon move.
   */
  private boolean isTableComplete() {
    MembershipView view = membership.now();
    int workers = Math.max(view.expectedWorkers(), view.trustedOthers().size() + 1);
    long owners =
        IntStream.range(0, table.count())
            .mapToObj(table::firstOwnerOf)
            .flatMap(Optional::stream)
            .distinct()
            .count();
    return owners >= Math.min(workers, table.count())
        || scheduler.nanoTime() - declaredNanos >= START_TIMEOUT.toNanos();
  }

  @Override
  public void ended(NodeInfo self) {
    route = Optional.empty();
  }

  /** Encodes a command at once, because the caller may reuse its objects. */
  <R> EntityRequest<R> prepare(String id, Object command) {
    try {
      byte[] encoded = InMemoryCommand.requireFits("command", objects.encode(command));
      return new Command<>(id, encoded, command instanceof Query);
    } catch (RuntimeFailure.Invalid refused) {
      return _ -> CompletableFuture.failedStage(refused);
    }
  }

  /** Tests if there are workers, and all have announced their types without this one. */
  private boolean isUndeclared() {
    List<NodeId> workers =
        membership.now().nodes().stream().filter(NodeInfo::worker).map(NodeInfo::id).toList();
    return !workers.isEmpty() && workers.stream().noneMatch(canRun);
  }

  private int shardOf(String id) {
    byte[] key = id.getBytes(StandardCharsets.UTF_8);
    if (key.length > MAX_ID_BYTES) {
      throw new RuntimeFailure.Invalid(
          "the id of an in-memory entity has %d bytes, the limit is %d; choose a shorter one"
              .formatted(key.length, MAX_ID_BYTES));
    }
    return table.shardOf(key);
  }

  /** An encoded command that waits for its turn. */
  private final class Command<R> implements EntityRequest<R> {

    private final String id;
    private final byte[] encoded;
    private final boolean readOnly;

    Command(String id, byte[] encoded, boolean readOnly) {
      this.id = id;
      this.encoded = encoded;
      this.readOnly = readOnly;
    }

    @Override
    public boolean canBatchWith(EntityRequest<?> later) {
      return later instanceof Command<?> && table.commonVersion() >= StoreOperation.BATCHES_VERSION;
    }

    @Override
    public CompletionStage<?> send(List<QueuedRequest<R>> batch) {
      var following = new ArrayList<byte[]>();
      int bytes = encoded.length;
      for (int i = 1; i < batch.size(); i++) {
        byte[] next = ((Command<R>) batch.get(i).request()).encoded;
        bytes += next.length;
        if (bytes > InMemoryCommand.MAX_MESSAGE_BYTES) {
          break;
        }
        following.add(next);
      }
      long number = numbers.incrementAndGet();
      var request = new InMemoryCommand(shardOf(id), id, caller, number, encoded, following);
      int count = 1 + following.size();
      return new Call<>(request, count == batch.size() ? batch : batch.subList(0, count)).start();
    }
  }

  /**
   * One command or batch, whose attempts follow each other. The first answer to any of them counts.
   */
  private final class Call<R> {

    /** Empty if all deadlines have passed. */
    private final CompletableFuture<List<Outcome>> outcomes = new CompletableFuture<>();

    private final InMemoryCommand request;
    private final List<QueuedRequest<R>> commands;
    private final AtomicInteger refusedCopies = new AtomicInteger();
    private int copies;

    Call(InMemoryCommand request, List<QueuedRequest<R>> commands) {
      this.request = request;
      this.commands = commands;
    }

    /** Sends the commands, repeatedly if need be, and gives replies to those that have run. */
    CompletionStage<Void> start() {
      attempt();
      return outcomes.thenAcceptAsync(this::answerAll, scheduler::execute);
    }

    private void answerAll(List<Outcome> all) {
      for (int i = 0; i < all.size(); i++) {
        answer(commands.get(i), all.get(i));
      }
    }

    private void answer(QueuedRequest<R> sent, Outcome outcome) {
      EntityActor.Thrown thrown = outcome.thrown();
      try {
        if (thrown == null) {
          sent.reply().complete(EntityClient.<R>decodeReply(objects, outcome.reply()));
        } else {
          sent.reply().completeExceptionally(thrown.toFailure());
        }
      } catch (RuntimeException | Error unreadable) {
        sent.reply().completeExceptionally(unreadable);
      }
    }

    private void attempt() {
      long now = scheduler.nanoTime();
      long nanosToNextAttempt = RETRY_INTERVAL.toNanos();
      long remainingNanos = 0;
      for (QueuedRequest<R> each : commands) {
        long left = each.deadlineNanos() - now;
        if (left > 0) {
          nanosToNextAttempt = Math.min(nanosToNextAttempt, left);
          remainingNanos = Math.max(remainingNanos, left);
        } else if (!each.reply().isDone()) {
          each.reply().completeExceptionally(failure(((Command<R>) each.request()).readOnly));
        }
      }
      if (remainingNanos == 0) {
        outcomes.complete(List.of());
        return;
      }
      Duration remaining = Duration.ofNanos(remainingNanos);
      route
          .filter(_ -> copies == 0 || !isUndeclared())
          .ifPresent(current -> {
            var _ = current.send(request, copies++, remaining).whenComplete(this::onEnded);
          });
      Registration timer = scheduler.after(Duration.ofNanos(nanosToNextAttempt), this::attempt);
      var _ = outcomes.thenRun(timer::close);
    }

    private void onEnded(Answer reply, @Nullable Throwable failed) {
      if (failed == null) {
        outcomes.complete(reply.outcomes());
      } else if (PeerClient.causeOf(failed) instanceof RuntimeFailure.Unavailable) {
        refusedCopies.incrementAndGet();
      }
    }

    private RuntimeFailure failure(boolean readOnly) {
      if (copies == 0) {
        return EntityClient.unavailable("this node is currently not a member of its cluster");
      }
      String key = EntityDefinition.keyOf(type, request.id());
      boolean undeclared = isUndeclared();
      String text =
          undeclared
              ? "no worker has declared the type of the in-memory entity [%s]; declare it in a plugin (--lib) or on an embedded worker, or use stored entities"
                  .formatted(key)
              : "[%s] did not reply in time; its code may loop or block, a node may have failed, or no worker has declared the type"
                  .formatted(key);
      boolean noEffect = readOnly || (undeclared && refusedCopies.get() == copies);
      return noEffect ? EntityClient.unavailable(text) : new RuntimeFailure.Indeterminate(text);
    }
  }
}
