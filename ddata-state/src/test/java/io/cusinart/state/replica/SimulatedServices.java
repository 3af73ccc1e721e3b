package io.cusinart.state.replica;

import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.node.IncarnationListener;
import io.cusinart.core.services.Admin;
import io.cusinart.core.services.Handover;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.ObjectCodec;
import io.cusinart.core.services.Peers;
import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.services.Storage;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.actor.typed.ActorSystem;

/** The services of a simulated node, with the facts that state otherwise asks of a real one. */
record SimulatedServices(KernelServices node) implements KernelServices, ActorAccess {
  @Override
  public long leastWorkerHeapBytes() {
    return node.maxHeapBytes();
  }

  @Override
  public ActorSystem<?> actors() {
    throw new IllegalStateException("a simulated node has no actors");
  }

  @Override
  public Registration onIncarnation(IncarnationListener listener) {
    throw new UnsupportedOperationException("follow the membership instead");
  }

  @Override
  public CompletionStage<Void> whenEnded() {
    return new CompletableFuture<>();
  }

  @Override
  public Membership membership() {
    return node.membership();
  }

  @Override
  public Peers peers() {
    return node.peers();
  }

  @Override
  public Scheduler scheduler() {
    return node.scheduler();
  }

  @Override
  public Optional<Storage> storage(String service) {
    return node.storage(service);
  }

  @Override
  public Admin admin() {
    return node.admin();
  }

  @Override
  public ObjectCodec objects() {
    return node.objects();
  }

  @Override
  public Optional<SSLEngine> newServerTls() {
    return node.newServerTls();
  }

  @Override
  public Registration addHealthCheck(String name, Supplier<Optional<HealthIssue>> check) {
    return node.addHealthCheck(name, check);
  }

  @Override
  public <T> Registration provide(Class<T> type, T service) {
    return node.provide(type, service);
  }

  @Override
  public <T> Optional<T> findService(Class<T> type) {
    return node.findService(type);
  }

  @Override
  public Registration beforeLeaving(Runnable action) {
    return node.beforeLeaving(action);
  }

  @Override
  public Registration beforeRemoval(Handover handover) {
    return node.beforeRemoval(handover);
  }
}
