package io.cusinart.core.transport.security;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The role of a certificate's owner in the cluster. */
public enum Role {
  /** A worker or a client of the cluster. Includes all other roles except deploy and replicas. */
  NODE,
  /** May submit computations by their names. */
  SUBMIT,
  /** May change the cluster and its settings. */
  OPERATE,
  /** May view the cluster: members, load, tasks and the nodes that run them. */
  OBSERVE,
  /** May ship code to workers, which run it with the permissions of their process. */
  DEPLOY,
  /** May fetch the inputs and the code of tasks, in order to replay them, and profile workers. */
  DEBUG,
  /**
   * The certificate is shared by the replicas of an application. Each may be at any address, and be
   * named as the certificate followed by a hyphen and any suffix.
   */
  REPLICAS;

  /** Returns the name of this role in certificates. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the role with this name in certificates, if there is one. */
  public static Optional<Role> of(String word) {
    return Arrays.stream(values()).filter(role -> role.word().equals(word)).findFirst();
  }
}
