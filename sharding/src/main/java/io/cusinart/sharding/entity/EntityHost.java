package io.cusinart.sharding.entity;

import io.cusinart.sharding.entity.StoreCommand.Request;
import io.cusinart.sharding.entity.StoreOperation.Commit;
import io.cusinart.sharding.entity.StoreReply.State;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The types of stored entities that this node can run for the shards that it leads. Thread-safe.
 */
final class EntityHost {

  /** Maximum size of an encoded command or reply. */
  static final int MAX_MESSAGE_BYTES = 1 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(EntityHost.class);

  private record Hosted(EntityDefinition<?, ?, ?> definition, int fingerprint) {}

  private final Map<String, Hosted> definitions = new ConcurrentHashMap<>();

  void add(EntityDefinition<?, ?, ?> definition) {
    definitions.put(definition.type(), new Hosted(definition, definition.fingerprint()));
  }

  /** Returns true if the type of an entity is declared here with this fingerprint. */
  boolean hosts(String key, int fingerprint) {
    Hosted hosted = definitions.get(EntityDefinition.typeOf(key));
    return hosted != null && hosted.fingerprint() == fingerprint;
  }

  /**
   * Executes a command. Returns empty, which leaves the command to its caller, if the type is
   * unknown or different here, command or reply cannot travel, or the entity throws.
   */
  Optional<Commit> execute(Request request, State state) {
    try {
      return Optional.ofNullable(definitions.get(EntityDefinition.typeOf(request.key())))
          .flatMap(hosted -> hosted.definition().execute(request, hosted.fingerprint(), state))
          .filter(commit -> commit.reply().length <= MAX_MESSAGE_BYTES);
    } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError thrown) {
      LOG.debug("A command to [{}] is left to its caller", request.key(), thrown);
      return Optional.empty();
    }
  }
}
