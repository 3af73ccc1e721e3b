package io.cusinart.core.submission;

import io.cusinart.api.Progress;
import io.cusinart.core.submission.task.Attempt;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Flow;
import java.util.concurrent.SubmissionPublisher;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the progress of one task. A subscriber first receives the latest report, if there is
 * one. Guarded by the lock of the task.
 *
 * <p>Each subscriber has a buffer of 256 reports, and misses those that do not fit.
 */
final class ProgressPublisher implements Flow.Publisher<Progress> {

  /** One for each subscriber, which removes it without the lock when it cancels. */
  private final List<SubmissionPublisher<Progress>> publishers = new CopyOnWriteArrayList<>();

  private @Nullable Progress latest;
  private boolean closed;

  /** Describes the latest progress; empty unless one of these attempts has reported it. */
  String describe(List<Attempt> outstanding) {
    Progress report = latest;
    if (report == null
        || outstanding.stream().noneMatch(each -> each.number() == report.attempt())) {
      return "";
    }
    return String.format(
            Locale.ROOT, "%d %% %s", Math.round(report.fraction() * 100), report.note())
        .strip();
  }

  /** Passes a report to all subscribers, but not to one that is too slow. */
  void publish(Progress report) {
    latest = report;
    publishers.forEach(each -> each.offer(report, null));
  }

  @Override
  public void subscribe(Flow.Subscriber<? super Progress> subscriber) {
    Objects.requireNonNull(subscriber, "subscriber");
    // Does not use the JVM's common pool, because that has few threads, and a subscriber may block.
    var publisher =
        new SubmissionPublisher<Progress>(Thread::startVirtualThread, Flow.defaultBufferSize());
    publishers.add(publisher);
    publisher.subscribe(new ReleasingSubscriber(subscriber, () -> publishers.remove(publisher)));
    if (latest != null) {
      publisher.offer(latest, null);
    }
    if (closed) {
      close();
    }
  }

  /** Completes all subscribers, and later ones at once. */
  void close() {
    closed = true;
    publishers.forEach(SubmissionPublisher::close);
    publishers.clear();
  }

  /**
   * Runs an action when a subscription ends early. A {@link SubmissionPublisher} would keep the
   * subscriber until the next report, which may never come (rule 3.13).
   */
  private record ReleasingSubscriber(Flow.Subscriber<? super Progress> target, Runnable release)
      implements Flow.Subscriber<Progress> {
    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      target.onSubscribe(
          new Flow.Subscription() {
            @Override
            public void request(long count) {
              subscription.request(count);
            }

            @Override
            public void cancel() {
              subscription.cancel();
              release.run();
            }
          });
    }

    @Override
    public void onNext(Progress report) {
      target.onNext(report);
    }

    @Override
    public void onError(Throwable failure) {
      release.run();
      target.onError(failure);
    }

    @Override
    public void onComplete() {
      target.onComplete();
    }
  }
}
