package io.cusinart.sharding.internal.replica;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.settings.ProgramClassLoader;
import io.cusinart.core.transport.artery.PekkoClassLoader;
import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * The actor system in which all replicas of a node run. Thread-safe.
 *
 * <p>It is separate from the node's own, because replicas outlast a removal from the cluster. Its
 * dispatcher and its timer use platform threads, so that busy tasks, which may occupy all carriers
 * of virtual threads, cannot delay heartbeats. It starts with the first replica and ends with the
 * node.
 */
final class ReplicaActors implements ReplicaHost {

  private static final Duration TICK = Duration.ofMillis(90);
  private static final Duration SPAWN_TIMEOUT = Duration.ofMinutes(1);
  private static final long STOP_TIMEOUT_SECONDS = 1;
  private static final int FILE_THREADS = 12;
  private static final long IDLE_SECONDS = 5;

  /** The protocol of the parent of all replicas. */
  private sealed interface Command {}

  private record Spawn(
      String name, Consumer<ReplicaMessage> replica, ActorRef<ActorRef<ReplicaMessage>> replyTo)
      implements Command {}

  private record TickAll() implements Command {}

  private final ClassLoader loader = ProgramClassLoader.ofCaller();
  private final Scheduler scheduler;
  private final AtomicLong spawned = new AtomicLong();
  private final ThreadPoolExecutor fileThreads = newFileThreads();

  /** Pekko's scheduler is too coarse for delays of a few milliseconds. */
  private final ScheduledThreadPoolExecutor timer =
      new ScheduledThreadPoolExecutor(
          1, daemons("cusinart-replica-timer-"), new ThreadPoolExecutor.DiscardPolicy());

  private @Nullable ActorSystem<Command> system;
  private volatile boolean ended;

  private ReplicaActors(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Creates threads that end when they are idle. Their callers limit what is queued. */
  private static ThreadPoolExecutor newFileThreads() {
    var threads =
        new ThreadPoolExecutor(
            FILE_THREADS,
            FILE_THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            daemons("cusinart-replica-files-"));
    threads.allowCoreThreadTimeOut(true);
    return threads;
  }

  private static ThreadFactory daemons(String prefix) {
    return Thread.ofPlatform()
        .daemon()
        .inheritInheritableThreadLocals(false)
        .name(prefix, 1)
        .factory();
  }

  /** Returns the instance that all services of a node share. */
  static ReplicaActors of(KernelServices node, ActorAccess access) {
    synchronized (ReplicaActors.class) {
      return node.findService(ReplicaActors.class)
          .orElseGet(() -> {
            var actors = new ReplicaActors(node.scheduler());
            var _ = node.provide(ReplicaActors.class, actors);
            var _ = access.whenEnded().thenRun(actors::terminate);
            return actors;
          });
    }
  }

  /**
   * Spawns the replicas, and ticks them together so that their heartbeats can be combined. Its
   * static methods are here because verifying them loads Pekko, which a client must not do.
   */
  private static final class Parent extends AbstractMatchingBehavior<Command> {

    Parent(ActorContext<Command> context) {
      super(context);
      scheduleTick();
    }

    static ActorSystem<Command> createSystem(ClassLoader loader) {
      ClassLoader own = ReplicaActors.class.getClassLoader();
      Config config =
          ConfigFactory.parseResources(own, "cusinart-replicas.conf")
              .withFallback(PekkoClassLoader.defaultReference(loader))
              .resolve();
      return ActorSystem.create(
          Behaviors.<Command>setup(context -> new Parent(context)),
          "cusinart-replicas",
          BootstrapSetup.create(config).withClassloader(PekkoClassLoader.of(loader)));
    }

    static Consumer<ReplicaMessage> spawn(
        ActorSystem<Command> actors, String name, Consumer<ReplicaMessage> replica) {
      ActorRef<ReplicaMessage> actor =
          AskPattern.<Command, ActorRef<ReplicaMessage>>ask(
                  actors,
                  replyTo -> new Spawn(name, replica, replyTo),
                  SPAWN_TIMEOUT,
                  actors.scheduler())
              .toCompletableFuture()
              .join();
      return actor::tell;
    }

    private void scheduleTick() {
      var _ = getContext().scheduleOnce(TICK, getContext().getSelf(), new TickAll());
    }

    @Override
    public Behavior<Command> onMessage(Command command) {
      switch (command) {
        case Spawn(String name, var replica, var replyTo) ->
            replyTo.tell(
                getContext()
                    .spawn(
                        ReplicaActor.create(replica),
                        name,
                        DispatcherSelector.fromConfig("replica-dispatcher")));
        case TickAll _ -> {
          scheduleTick();
          for (ActorRef<Void> child : getContext().getChildren()) {
            child.<ReplicaMessage>unsafeUpcast().tell(ReplicaMessage.Signal.TICK);
          }
        }
      }
      return this;
    }
  }

  private synchronized ActorSystem<Command> system() {
    if (ended) {
      throw new RuntimeFailure.Unavailable("the node has ended", Duration.ZERO);
    }
    if (system == null) {
      system = Parent.createSystem(loader);
      var _ = system.getWhenTerminated().thenRun(this::onTerminated);
    }
    return system;
  }

  /** Ends the node if Pekko has stopped by itself, which it does when it runs out of memory. */
  private void onTerminated() {
    if (!ended) {
      scheduler.execute(() -> {
        throw new OutOfMemoryError("the actors of the replicas have stopped after a fatal error");
      });
    }
  }

  @Override
  public Consumer<ReplicaMessage> spawn(String name, Consumer<ReplicaMessage> replica) {
    return Parent.spawn(system(), name + "-" + spawned.incrementAndGet(), replica);
  }

  @Override
  public void executeBlocking(Runnable action) {
    fileThreads.execute(action);
  }

  @Override
  public void schedule(Duration delay, Runnable action) {
    var _ = timer.schedule(action, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public boolean sendsTicks() {
    return true;
  }

  private synchronized void terminate() {
    ended = true;
    var _ = timer.shutdownNow();
    if (system != null) {
      system.terminate();
      var _ =
          system
              .getWhenTerminated()
              .thenApply(_ -> true)
              .toCompletableFuture()
              .completeOnTimeout(false, STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .join();
    }
  }
}
