package io.cusinart.core.operator;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.events.EventPage;
import io.cusinart.core.execution.RunningTaskSummary;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.submission.PendingTaskSummary;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A reply of a node to an {@link OperatorRequest}. */
public sealed interface OperatorReply {

  /**
   * A refusal: no part of the request was carried out.
   *
   * @param why one line for a person that says what to do
   */
  record Refused(String why) implements OperatorReply {

    /** Rejects a missing reason. */
    public Refused {
      requireNonNull(why, "why");
    }
  }

  /**
   * The identity of a node.
   *
   * @param cluster the name of its cluster
   * @param node its name
   * @param incarnation the number of its current run
   * @param actors {@code HOST:PORT} of its actor system, through which others join
   * @param member whether the node is already a member
   * @param founder whether the node may form a cluster if it finds none; if several nodes may, only
   *     one of them does
   * @param awaits the {@code actors} address of the member that the node has found, or else of the
   *     node that it expects to form the cluster; null if there is neither. Other nodes may be
   *     unable to reach that node themselves
   * @param joins whether the node at {@code awaits} is a member
   */
  record Introduction(
      String cluster,
      String node,
      long incarnation,
      String actors,
      boolean member,
      boolean founder,
      @Nullable String awaits,
      boolean joins)
      implements OperatorReply {

    /** Rejects missing components. */
    public Introduction {
      requireNonNull(cluster, "cluster");
      requireNonNull(node, "node");
      requireNonNull(actors, "actors");
    }
  }

  /**
   * The cluster as the replying node sees it.
   *
   * @param cluster the name of the cluster
   * @param self the name of the replying node
   * @param leader {@code HOST:PORT} of the member that leads changes of membership, or an empty
   *     string
   * @param nodes all nodes, ordered by name
   * @param expectedWorkers the configured size of the cluster; 0, and omitted, if there is none
   */
  record Status(
      String cluster,
      String self,
      String leader,
      List<NodeLine> nodes,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) int expectedWorkers)
      implements OperatorReply {

    /** Creates the status of a cluster without a configured size. */
    public Status(String cluster, String self, String leader, List<NodeLine> nodes) {
      this(cluster, self, leader, nodes, 0);
    }

    /** Rejects missing components and copies the list. */
    public Status {
      requireNonNull(cluster, "cluster");
      requireNonNull(self, "self");
      requireNonNull(leader, "leader");
      nodes = List.copyOf(requireNonNull(nodes, "nodes"));
    }
  }

  /**
   * The status of one node.
   *
   * @param load null for a client, and for a node that has not reported its load yet
   * @param reasons the health issues that the node last reported
   * @param version the version of Cusinart that the node runs; null, and omitted, if it has
   *     announced none
   */
  record NodeLine(
      NodeInfo node,
      @Nullable LoadReport load,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<HealthIssue> reasons,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String version) {

    /** Creates the status of a node whose version is not known. */
    public NodeLine(NodeInfo node, @Nullable LoadReport load, List<HealthIssue> reasons) {
      this(node, load, reasons, null);
    }

    /** Rejects a missing node and copies the list. */
    public NodeLine {
      requireNonNull(node, "node");
      reasons = reasons == null ? List.of() : List.copyOf(reasons);
    }
  }

  /**
   * The tasks that concern a node, the oldest first, as many as fit into a message.
   *
   * @param node the name of the replying node
   * @param outTotal number of tasks that the node has submitted and that have not ended; each task
   *     of a batch counts
   * @param out some of these tasks, with one entry per batch
   * @param hereTotal number of attempts that wait or run on the node; a batch counts once
   * @param here some of these attempts
   */
  record Tasks(
      String node,
      int outTotal,
      List<PendingTaskSummary> out,
      int hereTotal,
      List<RunningTaskSummary> here)
      implements OperatorReply {

    /** Rejects missing components and copies the lists. */
    public Tasks {
      requireNonNull(node, "node");
      out = List.copyOf(requireNonNull(out, "out"));
      here = List.copyOf(requireNonNull(here, "here"));
    }
  }

  /**
   * The explanation of a task's state.
   *
   * @param task the id of the task
   * @param submitter the node that submitted the task, or an empty string if the task is unknown
   * @param state one word, or an empty string if the task is unknown
   * @param text the explanation for a person, or the reason why there is none
   */
  record Explained(String task, String submitter, String state, String text)
      implements OperatorReply {

    /** Rejects missing components. */
    public Explained {
      requireNonNull(task, "task");
      requireNonNull(submitter, "submitter");
      requireNonNull(state, "state");
      requireNonNull(text, "text");
    }

    static Explained unknown(TaskId task, String why) {
      return new Explained(task.toString(), "", "", why);
    }
  }

  /**
   * The outcome of a computation that was run by name.
   *
   * @param outcome {@code Completed}, the name of another outcome, or {@code Invalid}
   * @param resultJson the result as JSON; {@code null} unless completed
   * @param detail one line for a person
   */
  record RunReply(String outcome, String resultJson, String detail) implements OperatorReply {

    /** Rejects missing components. */
    public RunReply {
      requireNonNull(outcome, "outcome");
      requireNonNull(resultJson, "resultJson");
      requireNonNull(detail, "detail");
    }
  }

  /**
   * Events recorded by a node.
   *
   * @param node the name of the replying node
   * @param page a page of the node's event log
   */
  record Events(String node, EventPage page) implements OperatorReply {

    /** Rejects missing components. */
    public Events {
      requireNonNull(node, "node");
      requireNonNull(page, "page");
    }
  }

  /**
   * The reply to a request about live settings.
   *
   * @param done false if the request was refused, in which case nothing has changed
   * @param lines the value, the confirmation of a change, the history, or the reason of a refusal
   */
  record Setting(boolean done, List<String> lines) implements OperatorReply {

    /** Copies the lines. */
    public Setting {
      lines = List.copyOf(requireNonNull(lines, "lines"));
    }
  }

  /**
   * The expected consequences of a drain.
   *
   * @param node the name of the node to drain
   * @param begun whether the node is draining; false for a preview
   * @param waiting attempts in the node's queues, which are returned to their submitters and run
   *     elsewhere
   * @param running attempts that run on the node; those that do not complete before the deadline
   *     are retried elsewhere
   * @param submitted tasks that the node submitted and that have not ended
   * @param aboutMillis the estimated duration
   * @param atMostMillis the deadline
   * @param warnings lines for a person
   */
  record Drain(
      String node,
      boolean begun,
      int waiting,
      int running,
      int submitted,
      long aboutMillis,
      long atMostMillis,
      List<String> warnings)
      implements OperatorReply {

    /** Rejects missing components and copies the warnings. */
    public Drain {
      requireNonNull(node, "node");
      warnings = List.copyOf(requireNonNull(warnings, "warnings"));
    }
  }

  /**
   * The reply of a service to a command.
   *
   * @param text the result as JSON if the command was carried out, otherwise one line that says why
   *     not and what to do
   */
  record ServiceReply(Result result, String text) implements OperatorReply {

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** The ways in which a command can end. */
    public enum Result {
      /** The command was carried out. */
      DONE,
      /** The command is invalid and will never succeed. */
      INVALID,
      /** The command cannot be carried out now. Nothing was changed. */
      UNAVAILABLE,
      /** The command may or may not have been carried out. */
      INDETERMINATE,
      /** Data on the node's disk is corrupt. */
      CORRUPT
    }

    /** Rejects a missing text. A result that only newer versions know is indeterminate. */
    public ServiceReply {
      result = requireNonNullElse(result, Result.INDETERMINATE);
      requireNonNull(text, "text");
    }

    /** Returns the reply that reports a failure. */
    static ServiceReply failed(RuntimeFailure failure) {
      Result result =
          switch (failure) {
            case RuntimeFailure.Invalid _ -> Result.INVALID;
            case RuntimeFailure.Unavailable _ -> Result.UNAVAILABLE;
            case RuntimeFailure.Corrupt _ -> Result.CORRUPT;
            case RuntimeFailure.Indeterminate _, RuntimeFailure.ComputationFailed _ ->
                Result.INDETERMINATE;
          };
      return new ServiceReply(result, failure.getMessage());
    }

    /**
     * Returns the result as JSON.
     *
     * @throws RuntimeFailure if the command was not carried out, or perhaps not; the type says
     *     which
     */
    public String json() {
      return switch (result) {
        case DONE -> text;
        case INVALID -> throw new RuntimeFailure.Invalid(text);
        case UNAVAILABLE -> throw new RuntimeFailure.Unavailable(text, RETRY_DELAY);
        case INDETERMINATE -> throw new RuntimeFailure.Indeterminate(text);
        case CORRUPT -> throw new RuntimeFailure.Corrupt(text);
      };
    }
  }
}
