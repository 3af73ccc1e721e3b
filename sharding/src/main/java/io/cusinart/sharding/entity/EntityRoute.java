package io.cusinart.sharding.entity;

import io.cusinart.sharding.entity.EntityActor.Answer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** The route of one incarnation to the in-memory entities of one type. Thread-safe. */
interface EntityRoute {

  /**
   * Sends one copy of a command. The stage fails if no answer comes in time.
   *
   * @param attempt the number of copies that were sent before
   */
  CompletionStage<Answer> send(InMemoryCommand command, int attempt, Duration timeout);
}
