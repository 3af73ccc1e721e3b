package io.cusinart.sharding.entity;

import io.cusinart.sharding.entity.StoreOperation.Export;
import io.cusinart.sharding.entity.StoreOperation.Item;
import io.cusinart.sharding.entity.StoreOperation.Page;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Selects the states of one type from the pages of a shard's backup. The keys ascend and the
 * position is in each query, so no change of the shard can repeat or hide a state. Immutable.
 *
 * @param pages returns the page that follows a position
 */
record TypeScan(String type, Function<Export, Page> pages) {

  /** Reads the first page, and each further one when the stream reaches it. */
  Stream<Item> states() {
    String prefix = EntityDefinition.keyOf(type, "");
    Optional<Page> first = Optional.of(pages.apply(start()));
    return Stream.iterate(first, Optional::isPresent, page -> after(page.orElseThrow(), prefix))
        .flatMap(page -> page.orElseThrow().items().stream())
        .filter(item -> item.isState() && item.key().startsWith(prefix));
  }

  /** The key of the empty id is the prefix itself, so the scan begins just before the slash. */
  private Export start() {
    return new Export(type + (char) ('/' - 1) + Character.MAX_VALUE, StoreOperation.NO_KEY, 0);
  }

  private Optional<Page> after(Page page, String prefix) {
    return Optional.ofNullable(page.next())
        .filter(next -> next.key().compareTo(prefix) < 0 || next.key().startsWith(prefix))
        .map(pages);
  }
}
