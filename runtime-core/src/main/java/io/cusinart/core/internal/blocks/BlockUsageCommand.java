package io.cusinart.core.internal.blocks;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.internal.blocks.BlockProtocol.Answer;
import io.cusinart.core.internal.blocks.BlockProtocol.Call;
import io.cusinart.core.internal.blocks.BlockProtocol.Measure;
import io.cusinart.core.internal.blocks.BlockProtocol.Usage;
import io.cusinart.core.json.JsonTextCodec;
import io.cusinart.core.services.Admin;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The command that lists the {@link BlockUsage} of this node and of the workers that reply within a
 * second. Thread-safe.
 */
record BlockUsageCommand(
    Membership membership, PeerClient<Call, Answer> client, Supplier<BlockUsage> own)
    implements Admin.Handler {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  @Override
  public boolean changes(String verb) {
    return false;
  }

  @Override
  public CompletionStage<String> handle(Admin.Command command) {
    if (!command.verb().equals("list")) {
      throw new RuntimeFailure.Invalid("the verb must be list but is [" + command.verb() + "]");
    }
    List<CompletionStage<Optional<BlockUsage>>> calls =
        membership.now().trustedOthers().stream().map(this::measure).toList();
    var all = new ArrayList<>(List.of(own.get()));
    calls.forEach(call -> Stages.join(call).ifPresent(all::add));
    all.sort(Comparator.comparing(BlockUsage::node));
    try {
      return CompletableFuture.completedStage(JsonTextCodec.write(all));
    } catch (JsonProcessingException unexpected) {
      return CompletableFuture.failedStage(unexpected);
    }
  }

  private CompletionStage<Optional<BlockUsage>> measure(PeerId worker) {
    return client
        .call(worker, new Measure(), TIMEOUT)
        .handle((answer, _) ->
            answer instanceof Usage(BlockUsage usage) ? Optional.of(usage) : Optional.empty());
  }
}
