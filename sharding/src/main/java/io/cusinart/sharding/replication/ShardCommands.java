package io.cusinart.sharding.replication;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.admin.VerbTable;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.services.Admin;
import io.cusinart.core.services.Registration;
import io.cusinart.sharding.internal.replica.CommandId;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * The commands with which operators look at the shards of a node, and recover them. Thread-safe.
 */
final class ShardCommands {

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
      return admin.register(SERVICE, verbs());
    } catch (IllegalStateException _) {
      return admin.register(SERVICE + "-" + name, verbs());
    }
  }

  private VerbTable verbs() {
    return VerbTable.refusingWith(
            "shards have no command [%s], only list, recover, faults, skip and discard")
        .withQuery(
            "list",
            _ ->
                CommandJson.write(
                    new ShardStatus.Listing(inspector.describeAll(), inspector.storeName())))
        .withChange("recover", json -> reply(recovery.recover(shardOf(json))))
        // The faults show user data, so they need the same role as changes.
        .withChange("faults", _ -> reply(completedStage(Map.of("faults", recovery.faults()))))
        .withChange("skip", json -> reply(recovery.skip(shardOf(json), commandOf(json))))
        .withChange("discard", json -> reply(recovery.discard(shardOf(json))));
  }

  private static CompletionStage<String> reply(CompletionStage<?> result) {
    return result.thenApply(CommandJson::write);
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
