package io.cusinart.state.operator;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.ConflictResolver;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.Merge;
import io.cusinart.api.state.Replicated;
import io.cusinart.api.state.StateEntry;
import io.cusinart.api.state.StateKind;
import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.StateOptions;
import io.cusinart.api.state.Version;
import io.cusinart.api.state.Versioned;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Carries out the requests of operators, with the same handles that programs use. Thread-safe.
 *
 * <p>Reading a value never resolves its conflicts, because only the program has the resolver.
 */
final class StateRequestHandler {

  private static final Duration MAX_TIMEOUT = Duration.ofSeconds(30);

  /** A reply may have 4 MiB, and a character takes up to six bytes in JSON. */
  private static final int MAX_CHARS_LISTED = 500_000;

  private static final int CHARS_BESIDE_A_NAME = 80;

  private final StateManager state;

  StateRequestHandler(StateManager state) {
    this.state = state;
  }

  /**
   * Carries out a request and returns its result as JSON.
   *
   * @throws RuntimeFailure if the request fails; may also complete the returned stage
   */
  CompletionStage<String> handle(StateRequest request) {
    return switch (request.action()) {
      case GET -> get(request);
      case WATCH -> watch(request);
      case SET -> set(request);
      case INCR -> increment(request);
      case CONFLICTS -> conflicts(request);
      case RESOLVE -> resolve(request);
      case HISTORY -> versioned(request).history().thenApply(StateRequestHandler::merges);
      case LIST -> CompletableFuture.completedStage(page(request));
      case DELETE -> delete(request);
    };
  }

  /** Returns as many names as fit into a reply. The last one is where the next page starts. */
  private String page(StateRequest request) {
    var page = new ArrayList<Map<String, Object>>();
    int chars = 0;
    for (StateEntry each : state.entries()) {
      boolean asked = each.name().startsWith(request.name());
      if (asked && each.name().compareTo(request.value()) > 0 && chars < MAX_CHARS_LISTED) {
        page.add(fields(each));
        chars += each.name().length() + CHARS_BESIDE_A_NAME;
      }
    }
    return JsonValues.write(page);
  }

  private CompletionStage<String> delete(StateRequest request) {
    return state
        .delete(request.name(), request.reach().level())
        .thenApply(
            was -> JsonValues.write(fields(was.orElseThrow(() -> nothingCalled(request.name())))));
  }

  private static Map<String, Object> fields(StateEntry entry) {
    var fields = new LinkedHashMap<String, Object>();
    fields.put("name", entry.name());
    fields.put("kind", entry.kind().word());
    fields.put("durable", entry.durable());
    fields.put("conflicting", entry.conflicting());
    return fields;
  }

  private static RuntimeFailure nothingCalled(String name) {
    return new RuntimeFailure.Invalid(
        "nothing is called [%s] here; `cusinart state list` shows the names".formatted(name));
  }

  private CompletionStage<String> get(StateRequest request) {
    return handleOf(request, kindThere(request))
        .at(request.reach().level())
        .get()
        .thenApply(StateRequestHandler::json);
  }

  private CompletionStage<String> watch(StateRequest request) {
    Duration timeout =
        request.timeout().compareTo(MAX_TIMEOUT) < 0 ? request.timeout() : MAX_TIMEOUT;
    return new ValueChangeWaiter(request.value())
        .of(handleOf(request, kindThere(request)).changes(), StateRequestHandler::json, timeout);
  }

  // The JSON is converted to the type of the handle's current value.
  @SuppressWarnings("unchecked")
  private CompletionStage<String> set(StateRequest request) {
    var handle =
        (Replicated<Object>)
            handleOf(request, kindOr(request, StateKind.LWW_REGISTER)).at(request.reach().level());
    // The read lets the update replace all that its level has seen.
    return handle
        .get()
        .thenComposeAsync(
            _ -> handle.update(before -> JsonValues.read(request.name(), request.value(), before)),
            Thread::startVirtualThread)
        .thenApply(StateRequestHandler::json);
  }

  private CompletionStage<String> increment(StateRequest request) {
    var by = (Long) JsonValues.read(request.name(), request.value(), 0L);
    StateKind kind = kindOr(request, StateKind.PN_COUNTER);
    Consistency reach = request.reach().level();
    CompletionStage<Long> sum =
        kind == StateKind.G_COUNTER
            ? names(request).gCounter(request.name()).at(reach).increment(by)
            : names(request).pnCounter(request.name()).at(reach).increment(by);
    return sum.thenApply(StateRequestHandler::json);
  }

  private CompletionStage<String> conflicts(StateRequest request) {
    return request.name().isEmpty()
        ? CompletableFuture.completedStage(namesInConflict())
        : versioned(request).versions().thenApply(StateRequestHandler::versions);
  }

  private String namesInConflict() {
    return JsonValues.write(
        state.entries().stream().filter(StateEntry::conflicting).map(StateEntry::name).toList());
  }

  private CompletionStage<String> resolve(StateRequest request) {
    Versioned<Object> conflict = versioned(request);
    return conflict
        .get()
        .thenApply(latest -> JsonValues.read(request.name(), request.value(), latest))
        .thenCompose(value ->
            conflict.resolve(((Optional<?>) value).orElseThrow(StateRequestHandler::noNull)))
        .thenCompose(_ -> conflict.at(Consistency.local()).get())
        .thenApply(StateRequestHandler::json);
  }

  private static RuntimeFailure noNull() {
    return new RuntimeFailure.Invalid("a conflict is settled by a value, not by null");
  }

  private Optional<StateEntry> there(StateRequest request) {
    return state.entry(request.name());
  }

  private StateKind kindOr(StateRequest request, StateKind usual) {
    return request.kind().isEmpty()
        ? there(request).map(StateEntry::kind).orElse(usual)
        : StateKindParser.of(request.kind());
  }

  private StateKind kindThere(StateRequest request) {
    if (!request.kind().isEmpty()) {
      return StateKindParser.of(request.kind());
    }
    return there(request).map(StateEntry::kind).orElseThrow(() -> nothingCalled(request.name()));
  }

  /**
   * Returns a manager whose handles have the options of the existing name, or those requested for a
   * new one.
   */
  private StateManager names(StateRequest request) {
    boolean durable = request.durable() || there(request).filter(StateEntry::durable).isPresent();
    return durable ? state.with(StateOptions.DEFAULT.onDisk()) : state;
  }

  private Versioned<Object> versioned(StateRequest request) {
    return names(request)
        .<Object>versioned(request.name(), ConflictResolver.keepAll())
        .at(request.reach().level());
  }

  private Replicated<?> handleOf(StateRequest request, StateKind kind) {
    StateManager names = names(request);
    String name = request.name();
    return switch (kind) {
      case G_COUNTER -> names.gCounter(name);
      case PN_COUNTER -> names.pnCounter(name);
      case OR_SET -> names.orSet(name);
      case OR_MAP -> names.orMap(name);
      case LWW_REGISTER -> names.lwwRegister(name);
      case FLAG -> names.flag(name);
      case VERSIONED -> versioned(request);
    };
  }

  private static String json(Object value) {
    return value instanceof Optional<?> one
        ? one.map(JsonValues::write).orElse("null")
        : JsonValues.write(value);
  }

  private static String versions(List<Version<Object>> versions) {
    return JsonValues.write(versions.stream().map(StateRequestHandler::fields).toList());
  }

  private static Map<String, Object> fields(Version<?> version) {
    var fields = new LinkedHashMap<String, Object>();
    fields.put("at", version.at().toString());
    fields.put("node", version.node().value());
    fields.put("value", version.value());
    return fields;
  }

  private static String merges(List<Merge<Object>> merges) {
    return JsonValues.write(merges.stream().map(StateRequestHandler::fields).toList());
  }

  private static Map<String, Object> fields(Merge<?> merge) {
    var fields = new LinkedHashMap<String, Object>();
    fields.put("at", merge.at().toString());
    fields.put("node", merge.node().value());
    fields.put("value", merge.merged());
    fields.put("lost", merge.lost().stream().map(StateRequestHandler::fields).toList());
    return fields;
  }
}
