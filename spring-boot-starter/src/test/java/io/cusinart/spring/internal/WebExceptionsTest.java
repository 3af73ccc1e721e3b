package io.cusinart.spring.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;

import com.acme.clinic.Desk;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure.ComputationFailed;
import io.cusinart.api.TaskContext;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.http.ResponseEntity;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.config.DelegatingWebFluxConfiguration;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.config.annotation.DelegatingWebMvcConfiguration;

/** The HTTP status of a task's exception, with {@code cusinart.spring.unwrap-exceptions}. */
@Tag("cluster")
@Tag("slow")
@Timeout(180)
final class WebExceptionsTest {

  private static final String UNWRAP = "cusinart.spring.unwrap-exceptions=on";
  private static final Map<String, Integer> STATUSES =
      Map.of(
          "status",
          410,
          "own",
          402,
          "duplicate",
          409,
          "argument",
          400,
          "checked",
          507,
          "missing",
          404);

  @AutoConfigurationPackage(basePackageClasses = Desk.class)
  @ImportAutoConfiguration(CusinartAutoConfiguration.class)
  @RestController
  record Counter(ExecutionEngine engine) {
    private static String fail(String kind, TaskContext unused) throws IOException {
      return Desk.fail(kind);
    }

    @GetMapping("/direct/{kind}")
    String direct(@PathVariable String kind) throws IOException {
      return Desk.fail(kind);
    }

    @GetMapping("/job/{kind}")
    String job(@PathVariable String kind) {
      return engine.mapAll(Counter::fail, List.of(kind, kind)).getFirst();
    }

    @GetMapping("/nested/{kind}")
    String nested(@PathVariable String kind) {
      return engine
          .submit((String each, TaskContext task) -> task.service(Counter.class).job(each), kind)
          .join();
    }

    @GetMapping("/later/{kind}")
    CompletionStage<String> later(@PathVariable String kind) {
      return engine.submit(Counter::fail, kind).result();
    }

    /** Without the setting, this handler gets the failure and not its cause. */
    @ExceptionHandler
    ResponseEntity<String> onException(Exception thrown) {
      int status =
          switch (thrown) {
            case ResponseStatusException own -> own.getStatusCode().value();
            case DuplicateKeyException _ -> 409;
            case IllegalArgumentException _ -> 400;
            case IOException _ -> 507;
            case NoSuchElementException _ -> 404;
            default -> 500;
          };
      return ResponseEntity.status(status).body(thrown.toString());
    }
  }

  @Test
  void mvcAnswersAsIfTheControllerHadThrown() {
    new WebApplicationContextRunner()
        .withUserConfiguration(DelegatingWebMvcConfiguration.class, Counter.class)
        .withPropertyValues(UNWRAP)
        .run(context -> {
          MockMvc web = MockMvcBuilders.webAppContextSetup(context).build();
          for (var each : STATUSES.entrySet()) {
            var direct = web.perform(get("/direct/" + each.getKey())).andReturn().getResponse();
            for (String path : List.of("/job/", "/nested/")) {
              var reply = web.perform(get(path + each.getKey())).andReturn().getResponse();

              assertThat(reply.getContentAsString()).isEqualTo(direct.getContentAsString());
              assertThat(reply.getStatus()).isEqualTo(each.getValue());
            }
          }
        });
  }

  @Test
  void webFluxAnswersAsIfTheControllerHadThrown() {
    new ReactiveWebApplicationContextRunner()
        .withUserConfiguration(DelegatingWebFluxConfiguration.class, Counter.class)
        .withPropertyValues(UNWRAP)
        .run(context -> {
          WebTestClient web =
              WebTestClient.bindToApplicationContext(context)
                  .configureClient()
                  .responseTimeout(Duration.ofMinutes(1))
                  .build();
          // expectStatus() is not binary compatible between Spring 6 and 7, and this runs on both.
          STATUSES.forEach((kind, status) -> {
            var reply = web.get().uri("/later/" + kind).exchange().returnResult(String.class);

            assertThat(reply.getStatus().value()).as(kind).isEqualTo(status);
          });
        });
  }

  @Test
  void unlistedClassOfALibraryIsNotCreated() {
    String type = DuplicateKeyException.class.getName();
    var failure = new ComputationFailed(new NodeId("a"), type, "b", type + ": b");
    ClassLoader loader = getClass().getClassLoader();

    assertThat(new ExceptionUnwrapper(List::of, loader).unwrap(failure)).isEmpty();
    assertThat(new ExceptionUnwrapper(() -> List.of(type), loader).unwrap(failure))
        .containsInstanceOf(DuplicateKeyException.class);
  }
}
