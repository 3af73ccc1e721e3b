package io.cusinart.core.operator.debug;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.execution.TaskScope;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** The senders of task output on a worker, one for each program. Thread-safe. */
public final class OutputSenders {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final KernelServices kernel;
  private final PeerClient<OutputMessage, OutputMessage> peers;
  private final Map<Long, OutputSender> senders = new ConcurrentHashMap<>();

  /** Starts the service of a worker. */
  public OutputSenders(KernelServices kernel) {
    this.kernel = kernel;
    this.peers = kernel.peers().register(OutputMessage.PROTOCOL, (program, _) -> sendRest(program));
    var _ =
        kernel
            .membership()
            .onChange(view -> senders.keySet().removeIf(program -> view.member(program).isEmpty()));
  }

  /** Returns the receiver of the output for the client with this incarnation. */
  public TaskScope.Output of(long program) {
    OutputSender known = senders.get(program);
    return known != null ? known : senders.computeIfAbsent(program, this::createSender);
  }

  private OutputSender createSender(long program) {
    return new OutputSender(
        lines -> send(program, lines),
        System::nanoTime,
        action -> {
          var _ = kernel.scheduler().after(OutputSender.DELAY, action);
        });
  }

  /** Replies to a program that is about to end, once it has got all lines and counts. */
  private CompletionStage<OutputMessage> sendRest(PeerId program) {
    OutputSender sender = senders.get(program.incarnation());
    return sender == null
        ? CompletableFuture.completedStage(OutputMessage.EMPTY)
        : sender.sendAll().thenApply(_ -> OutputMessage.EMPTY);
  }

  private CompletionStage<OutputMessage> send(long program, OutputMessage lines) {
    return kernel
        .membership()
        .now()
        .member(program)
        .map(client -> peers.call(client, lines, TIMEOUT))
        .orElseGet(() ->
            CompletableFuture.failedStage(
                new RuntimeFailure.Unavailable("the program has left", TIMEOUT)));
  }
}
