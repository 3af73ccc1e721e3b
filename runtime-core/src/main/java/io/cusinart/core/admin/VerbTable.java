package io.cusinart.core.admin;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.Admin;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The commands of a service: for each verb, its role and a function from the parameters to the
 * reply, both as JSON. A function may block. Immutable.
 */
public final class VerbTable implements Admin.Handler {

  /** The table to which a service adds its verbs. Released commands match its refusal. */
  public static final VerbTable EMPTY = refusingWith("the verb must be %2$s but is [%1$s]");

  private record Verb(boolean changes, Function<String, CompletionStage<String>> function) {}

  private final Map<String, Verb> verbs;
  private final String refusal;

  private VerbTable(Map<String, Verb> verbs, String refusal) {
    this.verbs = verbs;
    this.refusal = refusal;
  }

  /** Returns an empty table that formats this message with an unknown verb and the known ones. */
  public static VerbTable refusingWith(String format) {
    return new VerbTable(Map.of(), format);
  }

  /** Returns this table with a verb that needs the role {@code observe}. */
  public VerbTable withQuery(String name, UnaryOperator<String> function) {
    return with(name, new Verb(false, function.andThen(CompletableFuture::completedStage)));
  }

  /** Returns this table with a verb that needs the role {@code operate}, and may reply later. */
  public VerbTable withChange(String name, Function<String, CompletionStage<String>> function) {
    return with(name, new Verb(true, function));
  }

  private VerbTable with(String name, Verb verb) {
    var all = new LinkedHashMap<>(verbs);
    all.put(name, verb);
    return new VerbTable(all, refusal);
  }

  @Override
  public boolean changes(String name) {
    Verb verb = verbs.get(name);
    return verb != null && verb.changes();
  }

  @Override
  public CompletionStage<String> handle(Admin.Command command) {
    Verb verb = verbs.get(command.verb());
    if (verb == null) {
      throw new RuntimeFailure.Invalid(refusal.formatted(command.verb(), listNames()));
    }
    return verb.function().apply(command.json());
  }

  private String listNames() {
    List<String> names = List.copyOf(verbs.keySet());
    return names.size() < 2
        ? String.join("", names)
        : String.join(", ", names.subList(0, names.size() - 1)) + " or " + names.getLast();
  }
}
