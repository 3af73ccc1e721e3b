package io.cusinart.core.operator;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.TaskId;
import io.cusinart.core.transport.security.Role;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * A request to a node, sent by a tool or by another node. Every request gets a reply, which may be
 * a refusal.
 */
public sealed interface OperatorRequest {

  /**
   * Asks a node for its identity. Answered with {@link OperatorReply.Introduction}, even while the
   * node is still joining.
   */
  record Introduce() implements OperatorRequest {}

  /** Asks for the cluster as the node sees it. Answered with {@link OperatorReply.Status}. */
  record GetStatus() implements OperatorRequest {}

  /** Asks for the node's tasks. Answered with {@link OperatorReply.Tasks}. */
  record GetTasks() implements OperatorRequest {}

  /**
   * Asks for an explanation of a task's state. Answered with {@link OperatorReply.Explained}. Any
   * member can be asked; it forwards the request to the task's submitter, which may be a client,
   * and returns the reply.
   *
   * @param passedOn whether another member has forwarded the request, so that it is not forwarded
   *     again
   */
  record Why(TaskId task, boolean passedOn) implements OperatorRequest {

    /** Rejects a missing task. */
    public Why {
      requireNonNull(task, "task");
    }
  }

  /**
   * Runs a computation. Answered with {@link OperatorReply.RunReply} when the task has an outcome.
   *
   * @param computation the name of a class on the node's class path
   * @param inputJson the input as JSON
   */
  record RunNamed(String computation, String inputJson) implements OperatorRequest {

    /** Rejects missing components. */
    public RunNamed {
      requireNonNull(computation, "computation");
      requireNonNull(inputJson, "inputJson");
    }
  }

  /**
   * Asks for the value of a live setting. Answered with {@link OperatorReply.Setting}.
   *
   * @param name {@code MODULE::KEY}
   */
  record GetSetting(String name) implements OperatorRequest {

    /** Rejects a missing name. */
    public GetSetting {
      requireNonNull(name, "name");
    }
  }

  /**
   * Changes a live setting of the node. Answered with {@link OperatorReply.Setting}.
   *
   * @param name {@code MODULE::KEY}
   * @param arguments the words of the value
   * @param by the user named in the node's history
   */
  record SetSetting(String name, List<String> arguments, String by) implements OperatorRequest {

    /** Rejects missing components and copies the arguments. */
    public SetSetting {
      requireNonNull(name, "name");
      arguments = List.copyOf(requireNonNull(arguments, "arguments"));
      requireNonNull(by, "by");
    }
  }

  /**
   * Asks for events. Answered with {@link OperatorReply.Events} as soon as there are any, or when
   * the time to wait is over.
   *
   * @param after the number of the last known event; 0 for all events that are kept
   * @param waitMillis how long to wait for the next event; the node waits for at most 30 s
   */
  record GetEvents(long after, long waitMillis) implements OperatorRequest {}

  /**
   * Makes the node reject new tasks, complete its tasks or return them to their submitters, leave
   * the cluster and end its process. Answered with {@link OperatorReply.Drain} when the drain has
   * started.
   *
   * @param dryRun only preview the consequences
   * @param force drain even if no other worker is up
   * @param by the user named in the node's log
   */
  record Drain(boolean dryRun, boolean force, String by) implements OperatorRequest {

    /** Rejects a missing user. */
    public Drain {
      requireNonNull(by, "by");
    }
  }

  /**
   * Asks for the latest changes of live settings. Answered with {@link OperatorReply.Setting}, one
   * line per change.
   *
   * @param most the maximum number of changes
   */
  record GetHistory(int most) implements OperatorRequest {}

  /**
   * Invites a node that is alone to join the sender's cluster, to which it belongs. Answered with
   * {@link OperatorReply.Introduction} if it joins, otherwise with a refusal. Without workers, it
   * only tells a node that searches for a cluster to ask the sender too.
   *
   * @param address {@code HOST:PORT} of the sender
   * @param workers number of workers in the sender's cluster
   * @param ageMillis how long the sender has been a member
   */
  record Invite(String address, int workers, long ageMillis) implements OperatorRequest {

    /** Rejects a missing address. */
    public Invite {
      requireNonNull(address, "address");
    }
  }

  /**
   * Sends a command to a service that runs on the node. Answered with {@link
   * OperatorReply.ServiceReply}.
   *
   * @param service the name under which the service has registered
   * @param verb the action, one word
   * @param json parameters as JSON
   * @param timeoutMillis time until the node replies, if only that the service has not finished
   */
  record ServiceCommand(String service, String verb, String json, long timeoutMillis)
      implements OperatorRequest {

    /** Rejects missing components. */
    public ServiceCommand {
      requireNonNull(service, "service");
      requireNonNull(verb, "verb");
      requireNonNull(json, "json");
    }
  }

  /**
   * Sends a command together with bytes, which JSON would inflate. Answered like the command.
   *
   * @param data must not be modified
   */
  record BinaryCommand(ServiceCommand command, ByteBuffer data) implements OperatorRequest {

    /** Rejects missing components. */
    public BinaryCommand {
      requireNonNull(command, "command");
      requireNonNull(data, "data");
    }
  }

  /**
   * Returns the role that the sender's certificate must have, if the cluster uses certificates;
   * empty if any role is sufficient. The role for a command of a service depends on the service,
   * see {@code ServiceCommands}.
   */
  default Optional<Role> requiredRole() {
    return switch (this) {
      case Introduce _, ServiceCommand _, BinaryCommand _ -> Optional.empty();
      case GetStatus _, GetTasks _, Why _, GetSetting _, GetEvents _, GetHistory _ ->
          Optional.of(Role.OBSERVE);
      case RunNamed _ -> Optional.of(Role.SUBMIT);
      case SetSetting _, Drain _, Invite _ -> Optional.of(Role.OPERATE);
    };
  }

  /** Returns a short description for log and error messages. */
  default String description() {
    return switch (this) {
      case Introduce _ -> "its identity";
      case GetStatus _ -> "its status";
      case GetTasks _ -> "its tasks";
      case Why(TaskId task, _) -> "the state of task %s".formatted(task);
      case RunNamed(String computation, _) -> "a run of " + JsonLimit.clip(computation);
      case GetEvents _ -> "its events";
      case GetHistory _ -> "its changes of settings";
      case GetSetting(String name) -> "the setting " + JsonLimit.clip(name);
      case SetSetting(String name, _, _) -> "a change of " + JsonLimit.clip(name);
      case Invite(String address, _, _) -> "a merge with the cluster of " + JsonLimit.clip(address);
      case BinaryCommand(ServiceCommand command, _) -> command.description();
      case ServiceCommand(String service, String verb, _, _) ->
          "the command %s of service %s".formatted(JsonLimit.clip(verb), JsonLimit.clip(service));
      case Drain drain -> drain.dryRun() ? "a preview of its drain" : "its drain";
    };
  }
}
