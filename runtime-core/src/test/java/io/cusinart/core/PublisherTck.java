package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.platform.commons.support.ReflectionSupport;
import org.reactivestreams.tck.TestEnvironment;
import org.reactivestreams.tck.flow.FlowPublisherVerification;

/**
 * The required and stochastic cases of the Reactive Streams TCK, as JUnit tests. Immutable.
 *
 * @param publishers creates a publisher of this many elements, for one subscriber
 * @param failed a publisher that fails without demand; null if there is no such publisher
 */
public record PublisherTck<T>(
    LongFunction<Flow.Publisher<T>> publishers, Flow.@Nullable Publisher<T> failed) {

  private static final long SIGNAL_TIMEOUT_MILLIS = 60_000;

  /** The time in which no signal may arrive. A busy machine cannot make that check fail. */
  private static final long SILENCE_MILLIS = 20;

  private static final long MAX_PAUSE_MILLIS = 10_000;

  /** Returns all cases that apply. */
  public Stream<DynamicTest> cases() {
    return casesMatching("(required|stochastic)_.*");
  }

  /** Returns the cases that apply and whose names match a regular expression. */
  public Stream<DynamicTest> casesMatching(String regex) {
    List<Method> cases =
        Stream.of(FlowPublisherVerification.class.getMethods())
            .filter(each -> each.getName().matches(regex))
            .filter(each -> failed != null || !each.getName().contains("spec109_mayReject"))
            .sorted(Comparator.comparing(Method::getName))
            .toList();
    assertThat(cases).isNotEmpty();
    return cases.stream().map(each -> dynamicTest(each.getName(), () -> run(each, SILENCE_MILLIS)));
  }

  /**
   * The cases of rules 3.9 and 3.13 pause and then look only once, whatever the timeout is. They
   * are therefore repeated with longer pauses, which has the effect of a timeout.
   */
  private void run(Method test, long pauseMillis) {
    try {
      ReflectionSupport.invokeMethod(test, verification(pauseMillis));
    } catch (AssertionError failure) {
      if (!test.getName().matches("required_spec(309|313)_.*") || pauseMillis > MAX_PAUSE_MILLIS) {
        throw new AssertionError(test.getName(), failure);
      }
      run(test, 2 * pauseMillis);
    }
  }

  private FlowPublisherVerification<T> verification(long pauseMillis) {
    var environment = new TestEnvironment(SIGNAL_TIMEOUT_MILLIS, SILENCE_MILLIS, pauseMillis);
    return new FlowPublisherVerification<>(environment, pauseMillis) {
      @Override
      public Flow.Publisher<T> createFlowPublisher(long elements) {
        return publishers.apply(elements);
      }

      @Override
      public Flow.@Nullable Publisher<T> createFailedFlowPublisher() {
        return failed;
      }
    };
  }
}
