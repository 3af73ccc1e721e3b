package io.cusinart.core.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.serialization.json.JsonTextCodec;
import io.cusinart.core.services.Admin;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.PeerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The command that lists a report of this node and of each worker that replies. Thread-safe.
 *
 * @param <T> type of a report
 * @param peers returns the other nodes to ask
 * @param ask asks a worker, with a deadline; its result is empty if the worker does not reply
 * @param nameOf returns the name of a report's node
 */
public record WorkerListCommand<T>(
    Supplier<List<PeerId>> peers,
    Supplier<T> own,
    Function<PeerId, CompletionStage<Optional<T>>> ask,
    Function<T, String> nameOf)
    implements Admin.Handler {

  /** Creates the command that asks the trusted workers. */
  public WorkerListCommand(
      Membership membership,
      Supplier<T> own,
      Function<PeerId, CompletionStage<Optional<T>>> ask,
      Function<T, String> nameOf) {
    this(() -> membership.now().trustedOthers(), own, ask, nameOf);
  }

  @Override
  public boolean changes(String verb) {
    return false;
  }

  @Override
  public CompletionStage<String> handle(Admin.Command command) {
    if (!command.verb().equals("list")) {
      throw new RuntimeFailure.Invalid("the verb must be list but is [" + command.verb() + "]");
    }
    List<CompletionStage<Optional<T>>> calls = peers.get().stream().map(ask).toList();
    var all = new ArrayList<>(List.of(own.get()));
    calls.forEach(call -> Stages.join(call).ifPresent(all::add));
    all.sort(Comparator.comparing(nameOf));
    try {
      return CompletableFuture.completedStage(JsonTextCodec.write(all));
    } catch (JsonProcessingException unexpected) {
      return CompletableFuture.failedStage(unexpected);
    }
  }
}
