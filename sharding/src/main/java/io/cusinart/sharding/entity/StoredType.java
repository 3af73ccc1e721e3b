package io.cusinart.sharding.entity;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The context of all calls to one declared type of stored entities. Thread-safe.
 *
 * @param fingerprint the {@linkplain EntityDefinition#fingerprint fingerprint} of the definition
 * @param declined true after a leader has declined a request, which costs a log entry, until one
 *     has the type
 */
record StoredType<S extends Entity<S, C, R>, C, R>(
    EntityDefinition<S, C, R> definition,
    int fingerprint,
    EntityCatalog catalog,
    Duration keyRetention,
    AtomicBoolean declined) {

  StoredType(EntityDefinition<S, C, R> definition, EntityCatalog catalog, Duration keyRetention) {
    this(definition, definition.fingerprint(), catalog, keyRetention, new AtomicBoolean());
  }
}
