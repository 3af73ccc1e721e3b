package io.cusinart.core.protocol.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ContextPropagator;
import io.cusinart.api.TaskContext;
import io.cusinart.core.LogRecorder;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.MDC;

/** The limits, the order and the failures of context propagators. */
@SuppressWarnings("NullAway") // These propagators do not use the task, which is therefore null.
final class PropagatorsTest {

  @RegisterExtension final LogRecorder log = new LogRecorder(Propagators.class.getName());

  private final List<String> calls = new ArrayList<>();

  private class Fixed implements ContextPropagator {
    private final String name;
    private final String value;

    Fixed(String name, String value) {
      this.name = name;
      this.value = value;
    }

    @Override
    public Map<String, String> capture() {
      return Map.of(name, value);
    }

    @Override
    public AutoCloseable restore(Map<String, String> headers, TaskContext task) {
      calls.add("restore " + name);
      return () -> calls.add("close " + name);
    }
  }

  private record Broken(boolean onlyWhenClosed) implements ContextPropagator {
    @Override
    public Map<String, String> capture() {
      throw new NoClassDefFoundError("no tracer");
    }

    @Override
    public AutoCloseable restore(Map<String, String> headers, TaskContext task) {
      if (!onlyWhenClosed) {
        throw new IllegalStateException("no span");
      }
      return () -> {
        throw new IOException("no exporter");
      };
    }
  }

  @AfterEach
  void clearContext() {
    MDC.clear();
  }

  @Test
  void failingPropagatorsAreLoggedAndTheOthersAreClosedInReverseOrder() {
    var all =
        Propagators.of(
            List.of(new Fixed("a", "1"), new Broken(false), new Broken(true), new Fixed("b", "2")));

    Map<String, String> headers = all.capture(Map.of("a", "0", "c", "3"));
    all.restore(headers, null).close();

    assertThat(headers).isEqualTo(Map.of("a", "1", "b", "2", "c", "3"));
    assertThat(calls).containsExactly("restore a", "restore b", "close b", "close a");
    assertThat(String.join("\n", log.lines())).contains("no tracer", "no span", "no exporter");
  }

  @Test
  void failuresAreLoggedAtALimitedRate() {
    var all = Propagators.of(List.of(new Broken(false)));

    for (int i = 0; i < 1_000; i++) {
      assertThat(all.capture(Map.of())).isEmpty();
    }

    assertThat(log.lines()).hasSizeBetween(1, 30);
  }

  @Test
  void headersOfAPropagatorAreDroppedIfTheyExceedEightKibibytesInUtf8() {
    var almostAll = new Fixed("a", "é".repeat(4_094));
    var all = Propagators.of(List.of(almostAll, new Fixed("b", "123"), new Fixed("c", "12")));

    assertThat(all.capture(Map.of())).containsOnlyKeys("a", "c");
    assertThat(log.lines()).singleElement().asString().contains("[8193] bytes", "limit of [8192]");
  }

  @Test
  void declaredPropagatorIsAddedOnceAndAMissingOneIsSkipped(@TempDir Path directory)
      throws IOException {
    Files.write(
        Files.createDirectories(directory.resolve("META-INF/services"))
            .resolve(ContextPropagator.class.getName()),
        List.of("no.Such", MdcPropagator.class.getName()));
    MDC.put("request", "r1");
    MDC.put("user", null);

    try (var loader =
        new URLClassLoader(new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
      assertThat(Propagators.of(List.of()).withProvidersOf(loader).capture(Map.of()))
          .isEqualTo(Map.of("mdc.request", "r1"));
      var given = Propagators.of(List.of(new MdcPropagator.RestoreOnly()));
      assertThat(given.withProvidersOf(loader).capture(Map.of())).isEmpty();
    }
    assertThat(log.lines()).allMatch(line -> line.contains("no.Such")).hasSize(2);
  }

  @Test
  void closingTheMdcRemovesWhatTheTaskHasAdded() throws Exception {
    try (var _ = new MdcPropagator().restore(Map.of("mdc.a", "1", "other", "2"), null)) {
      assertThat(MDC.getCopyOfContextMap()).isEqualTo(Map.of("a", "1"));
      MDC.put("b", "3");
    }

    assertThat(MDC.getCopyOfContextMap()).isNullOrEmpty();
  }
}
