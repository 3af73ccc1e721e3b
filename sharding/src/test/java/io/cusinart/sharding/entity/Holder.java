package io.cusinart.sharding.entity;

import java.util.function.UnaryOperator;

/** An entity that saves any state sent to it, and replies to {@link #SHOW} with its text. */
interface Holder<S extends Holder<S>> extends Entity<S, Object, String> {

  String SHOW = "show";

  @Override
  @SuppressWarnings("unchecked") // Tests send states, and functions of states.
  default Next<S, String> on(Object command) {
    return switch (command) {
      case String _ -> reply(toString());
      case UnaryOperator<?> change -> save(((UnaryOperator<S>) change).apply((S) this), "saved");
      default -> save((S) command, "saved");
    };
  }
}
