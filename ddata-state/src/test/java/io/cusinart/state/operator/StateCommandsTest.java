package io.cusinart.state.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.services.Admin;
import io.cusinart.core.services.Registration;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.state.ReplicatedState;
import io.cusinart.state.operator.StateRequest.Action;
import io.cusinart.state.operator.StateRequest.Reach;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Commands of tools on the state of a node. */
@Tag("cluster")
@Timeout(60)
final class StateCommandsTest {

  /** Keeps the handler, which this test calls like a node. */
  private static final class Handlers implements Admin {
    private final AtomicReference<Admin.Handler> handler = new AtomicReference<>();

    @Override
    public Registration register(String service, Handler added) {
      assertThat(service).isEqualTo("state");
      handler.set(added);
      return () -> {};
    }

    Handler handler() {
      return Objects.requireNonNull(handler.get());
    }
  }

  private static final Handlers ADMIN = new Handlers();
  private static Cusinart node;
  private static ReplicatedState state;

  @BeforeAll
  static void start() {
    node = Cusinart.start(NodeSettings.defaults().withName("asked"));
    state = ReplicatedState.start(node);
    Registration _ = StateCommands.register(ADMIN, state);
  }

  @AfterAll
  static void stop() {
    state.close();
    node.close();
  }

  private static StateRequest request(Action action, String name, String value) {
    return new StateRequest(action, name, "", false, value, Reach.LOCAL, Duration.ZERO);
  }

  private static String send(String verb, String json) {
    try {
      return ADMIN.handler().handle(new Admin.Command(verb, json)).toCompletableFuture().join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeFailure known ? known : failed;
    }
  }

  private static String send(Action action, String name, String value) {
    StateReply reply = StateReply.parse(send(action.verb(), request(action, name, value).toJson()));
    assertThat(reply.partial()).isFalse();
    return reply.value();
  }

  @Test
  void namesOfEveryKindAreListedAndDeleted() {
    send(Action.INCR, "visits", "5");
    send(Action.SET, "motto", "\"carpe diem\"");

    assertThat(send(Action.LIST, "", "")).containsSubsequence("motto", "visits");
    assertThat(send(Action.LIST, "", "motto")).contains("visits").doesNotContain("motto");
    assertThat(send(Action.LIST, "vis", "")).doesNotContain("motto");
    assertThat(send(Action.DELETE, "visits", ""))
        .isEqualTo(
            "{\"name\":\"visits\",\"kind\":\"pn-counter\",\"durable\":false,\"conflicting\":false}");
    assertThat(send(Action.DELETE, "motto", "")).contains("lww-register");
    assertThat(send(Action.LIST, "", "")).isEqualTo("[]");
    assertThatThrownBy(() -> send(Action.DELETE, "visits", ""))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("nothing is called [visits]");
  }

  /** Fails if numbers are converted on their way through JSON. */
  @Test
  void valueKeepsItsDigits() {
    String value = "[1.0,12345678901234567890,0.1000]";

    assertThat(send(Action.SET, "digits", value)).isEqualTo("[1.0,12345678901234567890,0.1]");
    assertThat(send(Action.DELETE, "digits", "")).contains("digits");
  }

  @Test
  void exactlyTheActionsThatWriteAreChanges() {
    assertThat(Arrays.stream(Action.values()).map(Action::verb).filter(ADMIN.handler()::changes))
        .containsExactly("set", "incr", "resolve", "delete");
  }

  @ParameterizedTest
  @EnumSource
  void requestIsParsedAsItWasWritten(Action action) {
    var request =
        new StateRequest(
            action, "vis-à-vis", "flag", true, "[1]", Reach.MAJORITY, Duration.ofSeconds(20));

    assertThat(StateRequest.parse(action.verb(), request.toJson())).isEqualTo(request);
  }

  @Test
  void parametersHaveDefaultsAndUnknownOnesAreIgnored() {
    assertThat(StateRequest.parse("get", "{\"name\":\"a\",\"newer\":[1]}"))
        .isEqualTo(request(Action.GET, "a", ""));
  }

  @Test
  void malformedCommandIsRefusedWithItsCure() {
    assertThatThrownBy(() -> send("fetch", "{}"))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageStartingWith("there is no action [fetch] of state; there are get, set, incr");
    assertThatThrownBy(() -> send("get", "{\"reach\":\"most\"}"))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessage("there is no reach [most] of state; there are local, majority, all");
    assertThatThrownBy(() -> send("get", "{")).isInstanceOf(RuntimeFailure.Invalid.class);
  }
}
