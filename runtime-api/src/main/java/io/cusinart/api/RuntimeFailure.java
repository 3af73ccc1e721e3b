package io.cusinart.api;

import io.cusinart.api.internal.IsolatedComputation;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An error reported by the runtime. The subclasses differ in what the caller should do next.
 *
 * <p>The expected ways in which a task can end are {@link Outcome}s, not exceptions.
 */
public abstract sealed class RuntimeFailure extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private RuntimeFailure(String message) {
    super(message);
  }

  /** Returns one line that names the object, its value and the remedy; never null. */
  @Override
  public String getMessage() {
    return Objects.requireNonNullElse(super.getMessage(), "");
  }

  /**
   * Returns a copy of this failure to be thrown on the calling thread, with that thread's stack
   * trace.
   */
  final RuntimeFailure thrownHere() {
    return thrownHere(getMessage());
  }

  /** Like {@link #thrownHere()}, with another message. */
  final RuntimeFailure thrownHere(String message) {
    RuntimeFailure copy = copy(message);
    if (getCause() != null && copy.getCause() == null) {
      copy.initCause(getCause());
    }
    for (Throwable each : getSuppressed()) {
      copy.addSuppressed(each);
    }
    return CallerFrames.thrownHere(copy);
  }

  private RuntimeFailure copy(String message) {
    return switch (this) {
      case NoAvailableNodes _ -> new NoAvailableNodes(message);
      case Unavailable now -> new Unavailable(message, now.retryAfter());
      case Indeterminate _ -> new Indeterminate(message);
      case NodeNotFound _ -> new NodeNotFound(message);
      case NodesDied _ -> new NodesDied(message);
      case ResultLost _ -> new ResultLost(message);
      case Invalid _ -> new Invalid(message);
      case Corrupt _ -> new Corrupt(message);
      case ComputationFailed failed -> new ComputationFailed(failed, message);
    };
  }

  /**
   * The request cannot be served now and was not carried out. It may succeed later: retry it with
   * backoff.
   */
  public static sealed class Unavailable extends RuntimeFailure {
    private static final long serialVersionUID = 1L;

    private final Duration retryAfter;

    /** Creates a failure with a message that names what is missing and a hint when to retry. */
    public Unavailable(String message, Duration retryAfter) {
      super(message);
      this.retryAfter = retryAfter;
    }

    /** Returns a hint when the request may succeed. */
    public Duration retryAfter() {
      return retryAfter;
    }
  }

  /** No node is up and healthy. */
  public static final class NoAvailableNodes extends Unavailable {
    private static final long serialVersionUID = 1L;

    /** Creates a failure with a message that describes the nodes that were needed. */
    public NoAvailableNodes(String message) {
      super(message, Duration.ofSeconds(1));
    }
  }

  /** The request may or may not have been carried out. Read the state back before retrying. */
  public static final class Indeterminate extends RuntimeFailure {
    private static final long serialVersionUID = 1L;

    /** Creates a failure with a message that tells the last known state. */
    public Indeterminate(String message) {
      super(message);
    }
  }

  /**
   * The request is invalid and will never succeed, so retrying is useless. The message names the
   * remedy.
   */
  public static sealed class Invalid extends RuntimeFailure {
    private static final long serialVersionUID = 1L;

    /** Creates a failure with a message that names the value, the limit and the remedy. */
    public Invalid(String message) {
      super(message);
    }
  }

  /** No node with this name is known. */
  public static final class NodeNotFound extends Invalid {
    private static final long serialVersionUID = 1L;

    /** Creates a failure that names the node. */
    public NodeNotFound(NodeId id) {
      super("node [" + id + "] is not known here; see `cusinart status` for the members");
    }

    private NodeNotFound(String message) {
      super(message);
    }
  }

  /**
   * Several nodes died while running the task. It is not sent to another one, because it may have
   * caused their deaths. How far it came on each node is unknown. Submit it again only if you know
   * that something else has stopped those nodes.
   */
  public static final class NodesDied extends Invalid {
    private static final long serialVersionUID = 1L;
    private static final String INPUT = "; the input";

    /** Creates a failure that names the nodes, in the order in which they died. */
    public NodesDied(List<NodeId> nodes) {
      super(
          "%d nodes died while they had it (%s); %s is not risked; if a JVM has crashed, the log of its node names the report hs_err_pid*.log; %s"
              .formatted(
                  nodes.size(),
                  String.join(", ", nodes.stream().map(NodeId::value).toList()),
                  nodes.size() > 2 ? "another" : "a third",
                  IsolatedComputation.ADVICE));
    }

    /** Creates the failure of a task that was filling the heap when these nodes died. */
    public static NodesDied outOfMemory(List<NodeId> nodes) {
      return new NodesDied(
          "the task filled the heap, and %s ran out of memory; use less memory in the task or raise the heap of the workers with `up --heap` or -Xmx; %s"
              .formatted(
                  String.join(" and ", nodes.stream().map(NodeId::value).toList()),
                  IsolatedComputation.ADVICE));
    }

    /**
     * Returns a failure that also names the task's input. A failure that names one already, such as
     * that of a shared result which the task needs, stays as it is.
     *
     * @param index the position of the input in its job; negative if it belongs to none
     * @param text a short description of the input
     */
    public NodesDied withInput(long index, String text) {
      String position = index < 0 ? "" : " at index " + index;
      return getMessage().contains(INPUT)
          ? this
          : new NodesDied(getMessage() + INPUT + position + " is [" + text + "]");
    }

    private NodesDied(String message) {
      super(message);
    }
  }

  /**
   * A {@link SharedResult} was lost and cannot be computed again, or its recomputation differs from
   * the value that tasks have already read. Run the job again from its sources.
   */
  public static final class ResultLost extends Invalid {
    private static final long serialVersionUID = 1L;

    /** Creates a failure with a message that names the computation and the reason. */
    public ResultLost(String message) {
      super(message);
    }
  }

  /** Stored data does not match its checksum. Stop using it and repair it. */
  public static final class Corrupt extends RuntimeFailure {
    private static final long serialVersionUID = 1L;

    /** Creates a failure with a message that names the damaged data. */
    public Corrupt(String message) {
      super(message);
    }
  }

  /**
   * The computation threw an exception. That exception is sent as text, so that it can be read on
   * nodes that do not have its class.
   *
   * <p>The failure reads like a local one. The message begins with the class of the original
   * exception, the line that threw it and the node. The stack trace begins with the line that
   * waited for the task. The cause has the stack trace on the node, with further causes and
   * suppressed exceptions. If the exception came from a nested task, the message names the node and
   * the line of that task.
   *
   * <p>If the submitter's {@code cusinart.serialization.exceptions} lists the exception's class,
   * the cause is a copy of the exception itself.
   */
  public static final class ComputationFailed extends RuntimeFailure {
    private static final long serialVersionUID = 1L;

    private final String remoteType;
    private final String remoteStack;

    /**
     * Creates a failure from the exception thrown on {@code node}, given as the class name, the
     * message and the printed stack trace.
     */
    public ComputationFailed(
        NodeId node, String remoteType, String remoteMessage, String remoteStack) {
      this(node, remoteType, remoteMessage, remoteStack, RemoteCauseException.parse(remoteStack));
    }

    private ComputationFailed(
        NodeId node,
        String remoteType,
        String remoteMessage,
        String remoteStack,
        RemoteCauseException cause) {
      super(describe(node, remoteType, remoteMessage, cause.place()));
      this.remoteType = remoteType;
      this.remoteStack = remoteStack;
      if (!remoteStack.isEmpty()) {
        initCause(cause);
      }
    }

    private ComputationFailed(ComputationFailed other, String message) {
      super(message);
      this.remoteType = other.remoteType;
      this.remoteStack = other.remoteStack;
    }

    private static String describe(NodeId node, String type, String message, String place) {
      if (type.equals(ComputationFailed.class.getName())) {
        // From a nested task, whose message already names the class, the line and the node.
        return message;
      }
      return "%s%s on node %s: %s"
          .formatted(type, place.isEmpty() ? "" : " at " + place, node, message);
    }

    /**
     * Does nothing: the stack trace is that of the thread that waits for the task, not of the
     * thread that decoded the reply.
     */
    @Override
    public synchronized Throwable fillInStackTrace() {
      return this;
    }

    /** Returns a copy with another cause, such as the original exception. */
    public ComputationFailed withCause(@Nullable Throwable cause) {
      var copy = new ComputationFailed(this, getMessage());
      copy.initCause(cause);
      return copy;
    }

    /** Returns the class name of the original exception. */
    public String remoteType() {
      return remoteType;
    }

    /** Returns the stack trace on the node as printed text. */
    public String remoteStack() {
      return remoteStack;
    }
  }
}
