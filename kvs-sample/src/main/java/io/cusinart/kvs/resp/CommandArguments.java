package io.cusinart.kvs.resp;

import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.DecimalText;
import io.cusinart.kvs.store.Operation.Lifetime;

/** Reads arguments that several commands have. Stateless. */
final class CommandArguments {

  private static final long MAX_SECONDS = Long.MAX_VALUE / 1_000;

  private CommandArguments() {}

  static long integer(Bytes text) {
    return DecimalText.parseLong(text).orElseThrow(CommandException::notAnInteger);
  }

  /**
   * Reads a lifetime that must be positive.
   *
   * @param unit EX, PX, EXAT or PXAT
   */
  static Lifetime positiveLifetime(String command, String unit, Bytes amount, long nowMillis) {
    if (integer(amount) <= 0) {
      throw invalidExpireTime(command);
    }
    return lifetime(command, unit, amount, nowMillis);
  }

  /** Reads a lifetime, which has ended already if it is not positive. */
  static Lifetime lifetime(String command, String unit, Bytes text, long nowMillis) {
    long amount = integer(text);
    boolean seconds = unit.startsWith("EX");
    if (seconds && (amount > MAX_SECONDS || amount < -MAX_SECONDS)) {
      throw invalidExpireTime(command);
    }
    long millis = seconds ? amount * 1_000 : amount;
    if (unit.endsWith("AT")) {
      return Lifetime.until(millis);
    }
    if (millis > Long.MAX_VALUE - nowMillis) {
      throw invalidExpireTime(command);
    }
    return Lifetime.ofMillis(millis);
  }

  /** Checks that a database index is 0, the only one. */
  static void requireDatabase(Bytes index) {
    if (integer(index) != 0) {
      throw CommandException.unsupported("ERR DB index is out of range");
    }
  }

  static boolean isTimeUnit(String option) {
    return switch (option) {
      case "EX", "PX", "EXAT", "PXAT" -> true;
      default -> false;
    };
  }

  private static CommandException invalidExpireTime(String command) {
    return new CommandException("ERR invalid expire time in '%s' command".formatted(command));
  }
}
