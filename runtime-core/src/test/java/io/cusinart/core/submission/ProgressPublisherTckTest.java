package io.cusinart.core.submission;

import io.cusinart.api.NodeId;
import io.cusinart.api.Progress;
import io.cusinart.core.PublisherTck;
import java.util.concurrent.Flow;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** The rules of Reactive Streams for the progress of a task. */
final class ProgressPublisherTckTest {

  @TestFactory
  Stream<DynamicTest> reportsFollowTheRules() {
    return new PublisherTck<>(count -> reports(count, true), null).cases();
  }

  @TestFactory
  Stream<DynamicTest> aSubscriptionCanEndWhileTheTaskRunsWithoutReports() {
    return new PublisherTck<>(count -> reports(count, false), null)
        .casesMatching("required_spec(306|307|309|312|313)_.*");
  }

  /** Reports after the subscription, and no more often than a subscriber's buffer allows. */
  private static Flow.Publisher<Progress> reports(long count, boolean taskEnds) {
    var progress = new ProgressPublisher();
    return subscriber -> {
      progress.subscribe(subscriber);
      for (long i = 0; i < Math.min(count, Flow.defaultBufferSize()); i++) {
        progress.publish(new Progress(0.5, "step " + i, new NodeId("a"), 1));
      }
      if (taskEnds) {
        progress.close();
      }
    };
  }
}
