package io.cusinart.core.submission;

import io.cusinart.api.TaskId;
import io.cusinart.api.internal.IsolatedComputation;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.submission.placement.AvoidedNode;
import io.cusinart.core.submission.placement.SubmitterEnvironment;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLogger;

/** Logs the warnings of a submitter about its tasks, each only once. Thread-safe. */
final class TaskWarnings {

  private static final int MAX_REMEMBERED = 1_024;
  private static final String HEDGE = "; Options.withHedging runs late tasks on another node too";
  private static final String RETRY =
      "; Options.withRetryOfFailures runs failed tasks on another node";

  private final Logger log;
  private final ClusterViewBuilder views;
  private final SequencedSet<String> logged = new LinkedHashSet<>();

  TaskWarnings(ClusterViewBuilder views, SubmitterEnvironment environment) {
    this.log =
        environment.logsWarnings()
            ? LoggerFactory.getLogger(TaskWarnings.class)
            : NOPLogger.NOP_LOGGER;
    this.views = views;
  }

  private synchronized boolean isFirst(String subject) {
    if (logged.size() > MAX_REMEMBERED) {
      logged.removeFirst();
    }
    return logged.add(subject);
  }

  void avoided(EncodedTask task, AvoidedNode node) {
    if (isFirst(node.incarnation() + " " + task.name())) {
      String retry = task.options().retryFailures() ? "" : RETRY;
      log.warn(
          "Node [{}] is avoided for [{}] until a task succeeds there: {}{}",
          views.nameOf(node.incarnation()),
          nameOf(task),
          node.reason(),
          node.kind() == AvoidedNode.Kind.FAILS ? retry : hedgeAdvice(task));
    }
  }

  private static String nameOf(EncodedTask task) {
    return task.name().replaceFirst("^(.*)\\$\\$Lambda.*", "lambda in $1");
  }

  private static String hedgeAdvice(EncodedTask task) {
    return task.options().hedged() ? "" : HEDGE;
  }

  /**
   * Warns of an input that takes far longer than predicted.
   *
   * @param place empty if the worker has not told which input of a batch it runs, and where
   */
  void stalled(PendingTask entry, long incarnation, long ageNanos, Optional<Reply.Located> place) {
    TaskId task = place.map(Reply.Located::task).orElse(entry.id);
    log.warn(
        "An input of [{}] has run for {} s on node [{}], over ten times as long as predicted{}; `cusinart stack {}` shows what it does{}",
        nameOf(entry.task),
        TimeUnit.NANOSECONDS.toSeconds(ageNanos),
        views.nameOf(incarnation),
        place.map(known -> describe(entry.task, known)).orElse(""),
        task,
        hedgeAdvice(entry.task));
  }

  private static String describe(EncodedTask task, Reply.Located place) {
    String input =
        task.firstInput()
            .map(first -> first.plus(place.element()).describeInput())
            .orElse("task " + place.task());
    return "; it is " + input + place.line().map(line -> ", now at " + line).orElse("");
  }

  void movesToChildren(EncodedTask task) {
    if (isFirst("crashes " + task.name())) {
      log.warn(
          "A task of [{}] has crashed a JVM or was lost with two workers, so the next ones run in child JVMs on the workers that have them; {}",
          nameOf(task),
          IsolatedComputation.ADVICE);
    }
  }

  /** Warns that a job cannot fill the cluster, because it has met this limit of its engine. */
  void slotsStayFree(EncodedTask task, int tasks, int slots, String limit) {
    if (isFirst("limit " + task.name())) {
      log.warn(
          "A job of [{}] uses only {} of {} slots, because jobs wait when their engine has three quarters of its limit of {}",
          nameOf(task),
          tasks,
          slots,
          limit);
    }
  }

  /** Warns if a task declares more time than its timeout allows. */
  void checkTimeout(EncodedTask task) {
    if (task.cost().cpuTime().compareTo(task.options().timeout()) > 0
        && isFirst("timeout " + task.name())) {
      log.warn(
          "A task of [{}] declares a run time of {} ms, but is cancelled after {} ms; allow more time with Options.withTimeout",
          nameOf(task),
          TimeUnit.MILLISECONDS.convert(task.cost().cpuTime()),
          task.options().timeout().toMillis());
    }
  }
}
