package io.cusinart.core.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.cusinart.core.membership.MemberRoles;
import java.util.ArrayList;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * The member role {@link MemberRoles#SHIPPING}, which tells a client that it may exchange the
 * ordinary classes of its build with the cluster. Thread-safe.
 */
final class ShippingRole {
  private static final String ROLES = "pekko.cluster.roles";

  private final Supplier<ActorSystem<?>> system;
  private volatile boolean seen;

  /** Looks for the role among the members that the current actor system knows. */
  ShippingRole(Supplier<ActorSystem<?>> system) {
    this.system = system;
    lookForRole();
  }

  /** Returns the configuration of an actor system whose member has the role. */
  static Config addTo(Config config) {
    var roles = new ArrayList<>(config.getStringList(ROLES));
    roles.add(MemberRoles.SHIPPING);
    return config.withValue(ROLES, ConfigValueFactory.fromIterable(roles));
  }

  /**
   * Tests if a member has had the role. The answer stays true, because the results of a worker may
   * be decoded after it has left.
   */
  boolean wasSeen() {
    if (!seen) {
      lookForRole();
    }
    return seen;
  }

  private void lookForRole() {
    for (Member member : Cluster.get(system.get()).state().getMembers()) {
      if (member.hasRole(MemberRoles.SHIPPING)) {
        seen = true;
      }
    }
  }
}
