package io.cusinart.samples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.ContextPropagator;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.node.NodeHooks;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.MDC;

/** The code of the guide to the hooks of an application. */
@Tag("cluster")
@Timeout(60)
final class ApplicationHooksTest {

  // tag::propagator
  record RequestIds() implements ContextPropagator {
    @Override
    public Map<String, String> capture() {
      String id = MDC.get("request");
      return id == null ? Map.of() : Map.of("mdc.request", id);
    }

    @Override
    public AutoCloseable restore(Map<String, String> headers, TaskContext task) {
      return MDC.putCloseable("request", headers.get("mdc.request"));
    }
  }

  // end::propagator

  static final class NoSuchArticle extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final long id;

    NoSuchArticle(long id) {
      super("there is no article " + id);
      this.id = id;
    }

    long id() {
      return id;
    }
  }

  record Catalog(Map<Long, String> titles) {
    String titleOf(long id) {
      return Optional.ofNullable(titles.get(id)).orElseThrow(() -> new NoSuchArticle(id));
    }
  }

  private static String title(ExecutionEngine engine, long id) {
    // tag::exception
    DistributedComputation<Long, String> find =
        (article, task) -> task.service(Catalog.class).titleOf(article);
    try {
      return engine.submit(find, id).join();
    } catch (RuntimeFailure.ComputationFailed failed) {
      if (failed.getCause() instanceof NoSuchArticle missing) {
        return "unknown article " + missing.id();
      }
      throw failed;
    }
    // end::exception
  }

  @Test
  void tasksGetTheContextAndTheObjectsOfTheApplicationAndThrowItsExceptions() {
    var catalog = new Catalog(Map.of(1L, "teapot"));
    NodeSettings settings = NodeSettings.defaults().withPort(0);
    Config config =
        ConfigFactory.parseString("cusinart.serialization.exceptions = [\"io.cusinart.samples.*\"]")
            .withFallback(ConfigFactory.defaultReference());
    // tag::start
    NodeHooks hooks =
        NodeHooks.NONE
            .withPropagator(new RequestIds())
            .withServiceLookup(type -> Optional.of(catalog).filter(type::isInstance));
    Extensions extensions = Extensions.NONE.withPlugins(PluginOptions.DEFAULT.withConfig(config));
    Cusinart node = Cusinart.start(settings, extensions, hooks);
    // end::start
    try (node;
        var _ = MDC.putCloseable("request", "r1")) {
      DistributedComputation<Integer, String> request = (_, _) -> MDC.get("request");

      assertThat(node.engine().submit(request, 0).join()).isEqualTo("r1");
      assertThat(title(node.engine(), 1)).isEqualTo("teapot");
      assertThat(title(node.engine(), 2)).isEqualTo("unknown article 2");
    }
  }
}
