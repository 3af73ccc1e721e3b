package io.cusinart.core.leases;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.NodeInfo;
import io.cusinart.core.facts.Fact;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The messages of a lease stream, which a thin client keeps open to each worker. Immutable. */
sealed interface LeaseMessage {

  /**
   * The greeting of a stream, which asks for a lease or continues it.
   *
   * @param cluster the expected name of the cluster; empty for any
   * @param worker the expected incarnation of the worker; 0 for any
   * @param attempt counts the client's streams; of two streams, both sides keep the later one
   * @param debugged whether a debugger may suspend the client
   * @param keepsName whether the program already runs under its name, which then is not checked
   */
  record Request(
      String cluster,
      long worker,
      long attempt,
      NodeInfo client,
      Set<String> roles,
      boolean debugged,
      boolean keepsName)
      implements LeaseMessage {
    public Request {
      requireNonNull(cluster, "cluster");
      requireNonNull(client, "client");
      roles = Set.copyOf(roles);
    }
  }

  /** The worker has listed the client. */
  record Granted(String cluster, ViewEntry worker, long removeAfterMillis) implements LeaseMessage {
    public Granted {
      requireNonNull(cluster, "cluster");
      requireNonNull(worker, "worker");
    }
  }

  /** The worker does not list the client, or no longer does. The last message of a stream. */
  record Refused(Cause cause, String reason) implements LeaseMessage {
    /** The causes of a refusal. Their names are sent, so none can be added. */
    enum Cause {
      /** A later request may succeed. */
      NOT_READY,
      NAME_TAKEN,
      /** The request is not allowed, or is meant for another cluster. */
      INVALID,
      /** The worker has reached its limit of leases. */
      FULL,
      /** The lease has ended, which is final. */
      ENDED
    }

    public Refused {
      requireNonNull(cause, "cause");
      requireNonNull(reason, "reason");
    }
  }

  /** The worker's membership has ended. The last message of a stream. */
  record Leaving() implements LeaseMessage {}

  /** The client is running. */
  record Renew() implements LeaseMessage {}

  /**
   * The reply to {@link Renew}.
   *
   * @param suspected the number of workers that this worker suspects
   * @param leader the address of the leader for membership changes; may be empty
   */
  record Renewed(int suspected, String leader) implements LeaseMessage {
    public Renewed {
      requireNonNull(leader, "leader");
    }
  }

  /** The client asks for the worker's facts and views from now on, or no longer does. */
  record Follow(boolean wanted) implements LeaseMessage {}

  /**
   * The nodes that a worker knows.
   *
   * @param complete whether it has all nodes and the workers that were removed recently, instead of
   *     the changes since the previous view
   */
  record View(boolean complete, List<ViewEntry> nodes, List<Long> removed, String leader)
      implements LeaseMessage {
    public View {
      nodes = List.copyOf(nodes);
      removed = List.copyOf(removed);
      requireNonNull(leader, "leader");
    }
  }

  /**
   * All facts that a worker knows, or those that a client publishes. Each kind has a component, so
   * that a node ignores the kinds that it does not know.
   */
  record Facts(
      List<Fact.OfNode> nodes, List<Fact.ForeignClass> classes, List<Fact.SharedSetting> settings)
      implements LeaseMessage {
    public Facts {
      nodes = List.copyOf(nodes);
      classes = List.copyOf(classes);
      settings = List.copyOf(settings);
    }

    static Facts of(Collection<Fact> facts) {
      return new Facts(
          select(facts, Fact.OfNode.class),
          select(facts, Fact.ForeignClass.class),
          select(facts, Fact.SharedSetting.class));
    }

    private static <T> List<T> select(Collection<Fact> facts, Class<T> kind) {
      return facts.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    List<Fact> toList() {
      return Stream.of(nodes, classes, settings).<Fact>flatMap(List::stream).toList();
    }
  }

  /** The worker asks the client to open a connection for a stream of the worker. */
  record OpenStream(long token) implements LeaseMessage {}

  /** The client ends its lease. The worker confirms that by closing the stream. */
  record Goodbye() implements LeaseMessage {}
}
