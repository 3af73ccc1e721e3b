package io.cusinart.core.internal.results;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.cusinart.api.ResultStore;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.json.JsonTextCodec;
import io.cusinart.core.services.Admin;
import io.cusinart.core.services.KernelServices;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Carries out {@code cusinart results} on a worker, with whichever {@link ResultStore} it has.
 * Thread-safe.
 */
public final class ResultCommands implements Admin.Handler {

  /** Name of the service that the command asks. */
  public static final String SERVICE = "cusinart-results";

  /** The only verb. Its parameters are a {@link Deletion}, and its reply is a number. */
  public static final String DELETE = "delete";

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
    var _ = node.admin().register(SERVICE, new ResultCommands(node));
  }

  @Override
  public boolean changes(String verb) {
    return true;
  }

  @Override
  public CompletionStage<String> handle(Admin.Command command) {
    if (!command.verb().equals(DELETE)) {
      throw new RuntimeFailure.Invalid("the verb must be delete but is [" + command.verb() + "]");
    }
    String prefix = prefixOf(command.json());
    return node.service(ResultStore.class).deleteByPrefix(prefix).thenApply(String::valueOf);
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
