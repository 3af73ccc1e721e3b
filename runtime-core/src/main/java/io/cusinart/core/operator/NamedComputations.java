package io.cusinart.core.operator;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JavaType;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.operator.OperatorReply.RunReply;
import io.cusinart.core.serialization.json.JsonTextCodec;
import java.lang.reflect.InvocationTargetException;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Runs computations that are named by their class, with input and result as JSON. Thread-safe. User
 * code that this class calls runs on virtual threads.
 */
final class NamedComputations {

  private final ExecutionEngine engine;
  private final ClassLoader loader;

  private final Executor virtualThreads = task -> Thread.ofVirtual().start(task);

  NamedComputations(ExecutionEngine engine, ClassLoader loader) {
    this.engine = engine;
    this.loader = loader;
  }

  /**
   * Runs a computation. An unknown name or invalid input leads to a reply, not to an exceptional
   * completion.
   */
  CompletionStage<RunReply> run(String className, String inputJson) {
    return CompletableFuture.supplyAsync(() -> submit(className, inputJson), virtualThreads)
        .thenCompose(stage -> stage);
  }

  /**
   * Submits a computation. Exceptions of user code, thrown while its class is loaded, instantiated
   * or asked for its cost, lead to a reply as well.
   */
  private CompletionStage<RunReply> submit(String className, String inputJson) {
    try {
      DistributedComputation<Object, Object> computation = instantiate(className);
      Object input = JsonTextCodec.read(inputJson, inputType(computation));
      return engine
          .submit(computation, input, Options.DEFAULT)
          .outcome()
          .thenApplyAsync(this::toReply, virtualThreads);
    } catch (RuntimeFailure invalid) {
      return invalid(invalid.getMessage());
    } catch (JsonProcessingException unfit) {
      return invalid(
          "the input [%s] does not fit %s: %s"
              .formatted(JsonLimit.clip(inputJson), className, JsonTextCodec.explain(unfit)));
    } catch (RuntimeException | Error thrown) {
      String cure =
          inputJson.strip().equals("null")
              ? "its input is null; pass a value with --input"
              : "correct the class or pass another --input";
      return invalid("%s threw %s before it could be sent; %s".formatted(className, thrown, cure));
    }
  }

  private static CompletionStage<RunReply> invalid(String why) {
    return CompletableFuture.completedFuture(reply("Invalid", why));
  }

  private static RunReply reply(String outcome, String detail) {
    return new RunReply(outcome, "null", JsonLimit.clip(detail));
  }

  // The cast is safe: the class was checked before, and its type arguments only matter when the
  // input is parsed.
  @SuppressWarnings("unchecked")
  private DistributedComputation<Object, Object> instantiate(String className) {
    try {
      Class<?> type = Class.forName(className, false, loader);
      if (!DistributedComputation.class.isAssignableFrom(type)) {
        throw new RuntimeFailure.Invalid(
            className + " is not a computation; it must implement DistributedComputation");
      }
      var constructor = type.getDeclaredConstructor();
      constructor.setAccessible(true);
      return (DistributedComputation<Object, Object>) constructor.newInstance();
    } catch (ClassNotFoundException _) {
      throw new RuntimeFailure.Invalid(
          "the class "
              + className
              + " is not on the node's class path; check its name and the jars");
    } catch (InvocationTargetException thrown) {
      throw new RuntimeFailure.Invalid(
          "the constructor of %s threw %s; correct it".formatted(className, thrown.getCause()));
    } catch (LinkageError broken) {
      throw new RuntimeFailure.Invalid(
          "%s cannot be loaded: %s; check its jars and its static initializers"
              .formatted(className, broken.getCause() == null ? broken : broken.getCause()));
    } catch (ReflectiveOperationException unfit) {
      throw new RuntimeFailure.Invalid(
          "%s cannot be instantiated: %s; give it a constructor without parameters"
              .formatted(className, unfit));
    }
  }

  private static JavaType inputType(DistributedComputation<?, ?> computation) {
    JavaType declared =
        JsonTextCodec.typeOf(computation.getClass()).findSuperType(DistributedComputation.class);
    JavaType input = declared.containedType(0);
    return input == null ? JsonTextCodec.typeOf(Object.class) : input;
  }

  private RunReply toReply(Outcome<Object> outcome) {
    String name = outcome.getClass().getSimpleName();
    if (outcome instanceof Outcome.Completed<Object>(Object value, var receipt)) {
      try {
        var last = receipt.attempts().getLast();
        String where = String.format(Locale.ROOT, "on %s, attempt %d", last.node(), last.number());
        String result = JsonLimit.check("the result", JsonTextCodec.write(value));
        return new RunReply(name, result, where);
      } catch (RuntimeFailure.Invalid tooLarge) {
        return reply("Invalid", tooLarge.getMessage());
      } catch (JsonProcessingException unwritable) {
        return reply(
            "Invalid", "the result cannot be written as JSON: " + unwritable.getOriginalMessage());
      }
    }
    try {
      outcome.orThrow();
    } catch (RuntimeException thrown) {
      return reply(name, String.valueOf(thrown.getMessage()));
    }
    throw new IllegalStateException("only a completed outcome has a value");
  }
}
