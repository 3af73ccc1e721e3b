package io.cusinart.kvs.resp;

import io.cusinart.kvs.store.Operation.Condition;
import io.cusinart.kvs.store.Operation.Lifetime;

/** Reads the options of {@code SET}. Used for one request; not thread-safe. */
final class SetOptions {

  private final RespRequest request;
  private Condition condition = Condition.NONE;
  private Lifetime lifetime = Lifetime.UNLIMITED;
  private String unit = "";
  private int amountAt;
  private boolean returnsValue;

  private SetOptions(RespRequest request) {
    this.request = request;
  }

  static SetOptions read(RespRequest request, long nowMillis) {
    var options = new SetOptions(request);
    for (int i = 3; i < request.size(); i++) {
      i += options.readOption(request.option(i), i + 1);
    }
    if (options.amountAt > 0) {
      options.lifetime =
          CommandArguments.positiveLifetime(
              "set", options.unit, request.get(options.amountAt), nowMillis);
    }
    return options;
  }

  /**
   * Reads an option and returns the number of its arguments, the first of which is at {@code at}.
   */
  private int readOption(String option, int at) {
    switch (option) {
      case "NX" -> setCondition(Condition.ABSENT);
      case "XX" -> setCondition(Condition.PRESENT);
      case "IFEQ" -> setCondition(Condition.valueIs(request.get(requireArgument(at))));
      case "IFNE" -> setCondition(Condition.valueIsNot(request.get(requireArgument(at))));
      case "GET" -> returnsValue = true;
      case "KEEPTTL" -> {
        setUnit(option);
        lifetime = Lifetime.KEPT;
      }
      case "EX", "PX", "EXAT", "PXAT" -> {
        setUnit(option);
        amountAt = requireArgument(at);
      }
      default -> throw CommandException.syntax();
    }
    return option.startsWith("IF") || CommandArguments.isTimeUnit(option) ? 1 : 0;
  }

  private int requireArgument(int at) {
    if (at >= request.size()) {
      throw CommandException.syntax();
    }
    return at;
  }

  private void setCondition(Condition next) {
    if (condition.kind() != Condition.Kind.NONE && !condition.equals(next)) {
      throw CommandException.syntax();
    }
    condition = next;
  }

  private void setUnit(String next) {
    if (!unit.isEmpty()) {
      throw CommandException.syntax();
    }
    unit = next;
  }

  Condition condition() {
    return condition;
  }

  Lifetime lifetime() {
    return lifetime;
  }

  boolean returnsValue() {
    return returnsValue;
  }
}
