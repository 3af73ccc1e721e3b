package io.cusinart.sharding.entity;

import io.cusinart.sharding.replication.ShardHistory;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** A register of text with the operations that {@code ShardHistory} checks. */
record TextRegister(String text) implements Entity<TextRegister, TextRegister.Command, String> {

  sealed interface Command {}

  record Append(String more) implements Command {}

  record Write(String text) implements Command {}

  record Read() implements Command, Query {}

  /** Asks for the id of the process in which the entity runs. */
  record WhichProcess() implements Command {}

  record Throw() implements Command {}

  record SavingQuery() implements Command, Query {}

  /** A command that cannot be sent to another node. */
  record Transform(UnaryOperator<String> change) implements Command {}

  static final TextRegister EMPTY = new TextRegister("");

  @Override
  public Next<TextRegister, String> on(Command command) {
    return switch (command) {
      case Append(String more) -> save(new TextRegister(text + more), text + more);
      case Write(String other) -> save(new TextRegister(other), "done");
      case Read() -> reply(text);
      case WhichProcess() -> reply(String.valueOf(ProcessHandle.current().pid()));
      case Throw() -> throw new IllegalStateException("made to throw");
      case SavingQuery() -> save(EMPTY, "");
      case Transform(UnaryOperator<String> change) -> on(new Write(change.apply(text)));
    };
  }

  /** Runs the operation with this number, and records it. */
  static CompletionStage<Boolean> run(
      ShardHistory history, EntityType<Command, String> registers, String id, int number) {
    String text = "<" + number + ">";
    return switch (number % 5) {
      case 0 -> history.record(id, "write " + text, _ -> registers.ask(id, new Write(text)));
      case 1, 3 -> history.record(id, "read", _ -> registers.ask(id, new Read()));
      default -> history.record(id, "append " + text, _ -> registers.ask(id, new Append(text)));
    };
  }
}
