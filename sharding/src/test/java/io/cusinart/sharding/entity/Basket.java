package io.cusinart.sharding.entity;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** A mutable entity whose commands do all that could go wrong in a batch. */
final class Basket implements Entity<Basket, Basket.Command, List<Integer>>, Due {

  enum Action {
    ADD,
    ADD_AND_THROW,
    ADD_WITHOUT_SAVING,
    SHARE_LIST,
    SAVE_UNMODIFIABLE,
    SAVE_CONSTANT,
    BREAK_DUE_TIME,
    DELETE,
    OUTGROW
  }

  sealed interface Command {}

  record Change(Action action, int item) implements Command {}

  record Read() implements Command, Query {}

  /** A part of the state whose count is not stored. */
  static final class Visits {
    transient int count;
    int stored;
  }

  /** The number of baskets that were decoded or declared. */
  static final AtomicInteger CREATED = new AtomicInteger();

  private static final List<Integer> CONSTANT = new ArrayList<>(List.of(-1));

  private String padding = "";
  private List<Integer> items = new ArrayList<>();
  private List<Integer> ordered = new ArrayList<>();
  private List<Visits> visits = new ArrayList<>();
  private boolean broken;

  Basket() {
    CREATED.incrementAndGet();
  }

  static Basket ofSize(int bytes) {
    var basket = new Basket();
    basket.padding = "x".repeat(bytes);
    return basket;
  }

  Basket withTransientField() {
    visits.add(new Visits());
    return this;
  }

  @Override
  public Optional<Instant> dueAt() {
    if (broken) {
      throw new IllegalStateException("no due time");
    }
    return Optional.of(Instant.EPOCH);
  }

  @Override
  public Next<Basket, List<Integer>> on(Command command) {
    if (!(command instanceof Change(Action action, int item))) {
      return reply(ordered);
    }
    items.add(item);
    visits.forEach(each -> each.stored += ++each.count);
    visits.forEach(each -> items.add(each.stored));
    switch (action) {
      case ADD -> {}
      case ADD_AND_THROW -> throw new IllegalStateException("item " + item);
      case ADD_WITHOUT_SAVING -> {
        return reply(items);
      }
      case SHARE_LIST -> ordered = items;
      case SAVE_UNMODIFIABLE -> items = List.of(item);
      case SAVE_CONSTANT -> items = CONSTANT;
      case BREAK_DUE_TIME -> broken = true;
      case DELETE -> {
        return Next.delete(items);
      }
      case OUTGROW -> padding = padding.concat("x".repeat(EntityStateCodec.MAX_STATE_BYTES));
    }
    return save(this, items);
  }
}
