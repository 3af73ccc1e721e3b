package io.cusinart.childjvms.isolation;

import com.typesafe.config.Config;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Shared;
import io.cusinart.api.Stages;
import io.cusinart.core.Cusinart;
import io.cusinart.core.code.BuildClassLoader;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.execution.TaskRefusedException;
import io.cusinart.core.execution.isolation.ChildJvms;
import io.cusinart.core.internal.blocks.BlockService;
import io.cusinart.core.internal.handles.ActorAddress;
import io.cusinart.core.internal.handles.NamedHandle;
import io.cusinart.core.internal.handles.ResultRef;
import io.cusinart.core.internal.handles.SpawnedHandle;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.node.NodeHooks;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.context.Propagators;
import io.cusinart.core.protocol.context.StateHeader;
import io.cusinart.core.protocol.context.StateSession;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.SharedHandle;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.shared.SharedValues;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as the tasks of a child JVM see it. Shared values come from the worker. Nested tasks,
 * state, the stores and shared results use a thin client, which connects when a task first needs
 * it. Thread-safe.
 */
final class ChildServices {
  /** Longer than the worker waits for the owner of a value, which may be a suspended laptop. */
  private static final Duration CALL_TIMEOUT = Duration.ofHours(1);

  private final ChildLink link;
  private final String worker;
  private final NodeSettings settings;
  private final Config config;
  private final Propagators propagators =
      Propagators.of(List.of()).withProvidersOf(ChildServices.class.getClassLoader());

  /** The writes that tasks must see, until the client exists. */
  private final StateSession early = new StateSession();

  private final Map<Long, SoftReference<Object>> shared = new ConcurrentHashMap<>();
  private @Nullable CompletableFuture<Cusinart> connecting;
  private volatile @Nullable Cusinart client;

  ChildServices(ChildLink link, String worker, NodeSettings settings, Config config) {
    this.link = link;
    this.worker = worker;
    this.settings = settings;
    this.config = config;
  }

  boolean isConnected() {
    return client != null;
  }

  ExecutionEngine engine() {
    return client().engine();
  }

  /** Returns the object that a task gets for a type. Blocks. */
  Object find(Class<?> type) {
    if (type == Propagators.class) {
      return propagators;
    }
    if (type == StateSession.class) {
      return early;
    }
    if (type == ChildJvms.class) {
      throw new TaskRefusedException("a child JVM runs isolated tasks itself");
    }
    if (!BuildClassLoader.isApi(type.getName())) {
      throw new TaskRefusedException(
          "an isolated task runs in a child JVM, and cannot get the %s of its worker; request it in a task that is not isolated, or create it with PerWorker"
              .formatted(type.getName()));
    }
    try {
      return client().services().service(type);
    } catch (RuntimeFailure.Invalid missing) {
      throw new TaskRefusedException(String.valueOf(missing.getMessage()));
    }
  }

  private Cusinart client() {
    Cusinart connected = client;
    return connected != null ? connected : Stages.join(startConnecting());
  }

  /** Uses a thread of its own, which has neither the class loader nor the interrupts of a task. */
  private synchronized CompletableFuture<Cusinart> startConnecting() {
    if (connecting == null || connecting.isCompletedExceptionally()) {
      connecting =
          CompletableFuture.supplyAsync(
              this::connect,
              Thread.ofPlatform().daemon().inheritInheritableThreadLocals(false)::start);
    }
    return connecting;
  }

  private Cusinart connect() {
    Thread.currentThread().setContextClassLoader(ChildServices.class.getClassLoader());
    Cusinart connected =
        Cusinart.connect(
            settings,
            Extensions.NONE.withPlugins(PluginOptions.DEFAULT.withConfig(config)),
            NodeHooks.NONE);
    connected.services().service(SharedValues.class).shareThrough(this::share);
    synchronized (this) {
      connected.services().service(StateSession.class).observe(early.token());
      client = connected;
    }
    // A client ends by itself if its threads find the heap full.
    var _ = connected.whenEnded().thenRun(this::forgetClient);
    return connected;
  }

  private synchronized void forgetClient() {
    client = null;
    connecting = null;
  }

  private StateSession session() {
    Cusinart connected = client;
    return connected == null ? early : connected.services().service(StateSession.class);
  }

  /** Makes the state show the writes of a task's submitter. */
  synchronized void observeWritesOf(Request.RunTask task) {
    session().observe(StateHeader.read(task.originOrNone().headers()));
  }

  /** Sends the shared result of a task ahead of its reply, and adds its writes to the reply. */
  Reply complete(Reply reply) {
    Cusinart connected = client;
    if (connected == null || reply instanceof Reply.Reported || reply instanceof Reply.Located) {
      return reply;
    }
    if (BodyThreads.isCurrent()) {
      // As on a worker, the result also covers the writes that the task has not awaited.
      session().awaitClientCalls();
    }
    AttemptKey key = reply.key();
    connected
        .services()
        .service(BlockService.class)
        .transferOf(key.task(), key.number())
        .send(chunk -> link.send(new ChildMessage.Stored(key, chunk)).join());
    return Reply.WithWrites.of(
        reply instanceof Reply.WithWrites both ? both.reply() : reply, session().token());
  }

  /** Returns the store of the handles that a codec decodes. */
  SharedHandle.Store storeOf(UserObjectCodec codec) {
    return new SharedHandle.Store() {
      @Override
      public Object get(String owner, long id) {
        return get(owner, id, bytes -> Objects.requireNonNull(codec.decode(bytes)));
      }

      @Override
      public Object get(String owner, long id, Function<Payload, Object> decoder) {
        Object cached = findCached(id);
        return cached != null ? cached : load(owner, id, decoder);
      }

      @Override
      public SpawnedHandle.Proxy proxyOf(ActorAddress actor) {
        return client().services().service(SharedValues.class).storeOf(codec).proxyOf(actor);
      }

      @Override
      public NamedHandle.Link linkOf(NamedHandle.State actor) {
        return client().services().service(SharedValues.class).storeOf(codec).linkOf(actor);
      }

      @Override
      public @Nullable Object readResult(ResultRef ref) {
        return client().services().service(SharedValues.class).storeOf(codec).readResult(ref);
      }
    };
  }

  private @Nullable Object findCached(long id) {
    SoftReference<Object> known = shared.get(id);
    return known == null ? null : known.get();
  }

  private Object load(String owner, long id, Function<Payload, Object> decoder) {
    synchronized (shared) {
      Object value = findCached(id);
      if (value == null) {
        shared.values().removeIf(each -> each.refersTo(null));
        value =
            decoder.apply(
                new Payload(
                    Stages.join(
                        link.call(
                            call -> new ChildMessage.GetShared(call, owner, id), CALL_TIMEOUT))));
        shared.put(id, new SoftReference<>(value));
      }
      return value;
    }
  }

  private Shared<?> share(Payload value, UserObjectCodec codec) {
    CallingBody task = BodyThreads.caller();
    Map<String, String> headers = task == null ? Map.of() : task.originOfChildren().headers();
    byte[] answer =
        Stages.join(
            link.call(call -> new ChildMessage.Share(call, value.bytes(), headers), CALL_TIMEOUT));
    long id = ByteBuffer.wrap(answer).getLong();
    return new SharedHandle<>(
        worker,
        id,
        storeOf(codec),
        () -> {
          shared.remove(id);
          link.send(new ChildMessage.Release(id)).join();
        });
  }

  void close() {
    Optional.ofNullable(client).ifPresent(Cusinart::close);
  }
}
