package io.cusinart.sharding.replication;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.internal.debug.CommandJson;
import io.cusinart.core.services.Admin;
import io.cusinart.core.services.Registration;
import io.cusinart.sharding.internal.replica.CommandId;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The commands with which operators look at the shards of a node, and recover them. Thread-safe.
 */
final class ShardCommands implements Admin.Handler {

  private static final String SERVICE = "shards";
  private static final JsonMapper JSON = JsonMapper.builder().build();

  private final ShardInspector inspector;
  private final ShardRecovery recovery;

  ShardCommands(ShardInspector inspector, ShardRecovery recovery) {
    this.inspector = inspector;
    this.recovery = recovery;
  }

  /** Registers the commands; those of a node's second service get its name added. */
  Registration register(Admin admin, String name) {
    try {
      return admin.register(SERVICE, this);
    } catch (IllegalStateException _) {
      return admin.register(SERVICE + "-" + name, this);
    }
  }

  @Override
  public boolean changes(String verb) {
    // The faults show user data, so they need the same role as changes.
    return Set.of("recover", "faults", "skip", "discard").contains(verb);
  }

  @Override
  public CompletionStage<String> handle(Admin.Command command) {
    return switch (command.verb()) {
      case "list" ->
          CompletableFuture.completedStage(
              CommandJson.write(
                  new ShardStatus.Listing(inspector.describeAll(), inspector.storeName())));
      case "recover" -> recovery.recover(shardOf(command.json())).thenApply(CommandJson::write);
      case "faults" ->
          CompletableFuture.completedStage(CommandJson.write(Map.of("faults", recovery.faults())));
      case "skip" ->
          recovery
              .skip(shardOf(command.json()), commandOf(command.json()))
              .thenApply(CommandJson::write);
      case "discard" -> recovery.discard(shardOf(command.json())).thenApply(CommandJson::write);
      default ->
          throw new RuntimeFailure.Invalid(
              "shards have no command [%s], only list, recover, faults, skip and discard"
                  .formatted(command.verb()));
    };
  }

  private static int shardOf(String json) {
    try {
      JsonNode shard = JSON.readTree(json).path("shard");
      if (shard.isInt()) {
        return shard.intValue();
      }
    } catch (JsonProcessingException _) {
      // Reported below.
    }
    throw new RuntimeFailure.Invalid(
        "the command needs the number of a shard, such as {\"shard\":3}");
  }

  private static CommandId commandOf(String json) {
    try {
      JsonNode command = JSON.readTree(json).path("command");
      if (command.path("entry").isIntegralNumber() && command.path("position").isInt()) {
        return new CommandId(
            command.path("entry").longValue(), command.path("position").intValue());
      }
    } catch (JsonProcessingException _) {
      // Reported below.
    }
    throw new RuntimeFailure.Invalid(
        "skip needs a command from faults, such as {\"shard\":3,\"command\":{\"entry\":41,\"position\":0}}");
  }
}
