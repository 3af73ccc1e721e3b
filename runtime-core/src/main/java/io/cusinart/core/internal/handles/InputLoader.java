package io.cusinart.core.internal.handles;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.Registration;

/** Fetches the shared results that an attempt depends on, before its body starts. Thread-safe. */
public interface InputLoader {

  /**
   * Makes the inputs available to the handles on this node until the registration is closed.
   * Blocks.
   *
   * @param locations as encoded by {@link InputGate#locate}
   * @throws InputMissingException if no holder delivers one of them
   * @throws RuntimeFailure.Invalid if this node has no room for them
   */
  Registration load(byte[] locations);
}
