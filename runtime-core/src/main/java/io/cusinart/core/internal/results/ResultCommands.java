package io.cusinart.core.internal.results;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.cusinart.api.ResultStore;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.admin.VerbTable;
import io.cusinart.core.serialization.json.JsonTextCodec;
import io.cusinart.core.services.KernelServices;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Carries out {@code cusinart results} on a worker, with whichever {@link ResultStore} it has.
 * Thread-safe.
 */
public final class ResultCommands {

  /** Name of the service that the command asks. */
  public static final String SERVICE = "cusinart-results";

  /** Deletes results. Its parameters are a {@link Deletion}, and its reply is a number. */
  public static final String DELETE = "delete";

  /** Creates the store unless it exists, which needs all workers, and replies true. */
  public static final String CREATE = "create";

  /** The number of lookups that wait for a new store, each for the timeout of its shards. */
  private static final int CREATE_LOOKUPS = 9;

  /**
   * The parameters of a deletion.
   *
   * @param prefix the beginning of the keys; empty for all, and null only in an invalid command
   */
  public record Deletion(@Nullable String prefix) {}

  private final KernelServices node;

  private ResultCommands(KernelServices node) {
    this.node = node;
  }

  /** Registers the commands for as long as the node runs. */
  public static void register(KernelServices node) {
    var commands = new ResultCommands(node);
    var _ =
        node.admin()
            .register(
                SERVICE,
                VerbTable.EMPTY
                    .withChange(CREATE, _ -> commands.create())
                    .withChange(DELETE, json -> commands.delete(prefixOf(json))));
  }

  private CompletionStage<String> create() {
    return awaitReply(node.service(ResultStore.class), CREATE_LOOKUPS);
  }

  private CompletionStage<String> delete(String prefix) {
    return node.service(ResultStore.class).deleteByPrefix(prefix).thenApply(String::valueOf);
  }

  /** The first use has begun to create the store, and a reply for any key shows that it exists. */
  private static CompletionStage<String> awaitReply(ResultStore store, int lookups) {
    CompletionStage<String> reply = store.find(SERVICE).thenApply(_ -> "true");
    return lookups == 1 ? reply : reply.exceptionallyCompose(_ -> awaitReply(store, lookups - 1));
  }

  private static String prefixOf(String json) {
    try {
      if (JsonTextCodec.read(json, JsonTextCodec.typeOf(Deletion.class))
              instanceof Deletion(String prefix)
          && prefix != null) {
        return prefix;
      }
      throw new RuntimeFailure.Invalid("the prefix is missing; pass \"\" to delete all results");
    } catch (JsonProcessingException invalid) {
      throw new RuntimeFailure.Invalid("the JSON is invalid: " + JsonTextCodec.explain(invalid));
    }
  }
}
