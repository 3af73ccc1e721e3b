package io.cusinart.core.node;

import io.cusinart.core.console.Change;
import io.cusinart.core.console.DynamicConfigurator;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A module of live settings that is created when one of its keys is first used. Most programs use
 * none, and each key takes several lambdas, which delay a start. Thread-safe.
 */
final class LazyConfigurator implements DynamicConfigurator {

  private final String name;
  private final Supplier<DynamicConfigurator> factory;
  private @Nullable DynamicConfigurator module;

  /** Creates a module whose factory must not wait for other threads. */
  LazyConfigurator(String name, Supplier<DynamicConfigurator> factory) {
    this.name = name;
    this.factory = factory;
  }

  private synchronized DynamicConfigurator module() {
    if (module == null) {
      module = factory.get();
    }
    return module;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public SortedMap<String, String> keys() {
    return module().keys();
  }

  @Override
  public String get(String key) {
    return module().get(key);
  }

  @Override
  public Change change(String key, List<String> arguments) {
    return module().change(key, arguments);
  }

  @Override
  public Change reset(String key, String configured) {
    return module().reset(key, configured);
  }
}
