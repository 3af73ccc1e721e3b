package io.cusinart.api;

/** A shared value that is sent with every task, for engines that have no cache. */
record InlineShared<T>(T value) implements Shared<T> {
  @Override
  public T get() {
    return value;
  }

  @Override
  public void close() {}
}
