package io.cusinart.core.submission;

import io.cusinart.core.submission.placement.SubmitterEnvironment;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;

/** The environment of every submitter outside simulations. Stateless. */
enum SystemEnvironment implements SubmitterEnvironment {
  INSTANCE;

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public long currentTimeMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public RandomGenerator random() {
    return ThreadLocalRandom.current();
  }

  @Override
  public void startThread(Runnable action) {
    var _ = Thread.ofVirtual().name("cusinart-completion").start(action);
  }
}
