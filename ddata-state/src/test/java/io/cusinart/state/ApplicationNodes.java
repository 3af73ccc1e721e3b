package io.cusinart.state;

import com.typesafe.config.ConfigFactory;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Starts nodes that allow the ordinary classes of the tests. */
final class ApplicationNodes {

  private static final Map<String, String> SETTINGS =
      Map.of(
          "cusinart.serialization.application-classes.0",
          "app.*",
          "cusinart.serialization.allow.0",
          ChangesInPlaceTest.Box.class.getName());

  private ApplicationNodes() {}

  static Cusinart worker(ClassLoader build) {
    Cusinart node = start(build, UnaryOperator.identity(), Cusinart::start);
    StatePlugin.serveOnWorker(node.services());
    return node;
  }

  static Cusinart client(ClassLoader build, String name, Cusinart worker) {
    return start(
        build,
        settings -> settings.withName(name).withSeeds(List.of(worker.self().address())),
        Cusinart::connect);
  }

  static StateManager stateOf(Cusinart node) {
    return node.services().service(StateManager.class);
  }

  private static Cusinart start(
      ClassLoader build,
      UnaryOperator<NodeSettings> settings,
      Function<NodeSettings, Cusinart> start) {
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(build);
    SETTINGS.forEach(System::setProperty);
    ConfigFactory.invalidateCaches();
    try {
      return start.apply(settings.apply(NodeSettings.from(ConfigFactory.load())).withPort(0));
    } finally {
      SETTINGS.keySet().forEach(System::clearProperty);
      ConfigFactory.invalidateCaches();
      Thread.currentThread().setContextClassLoader(before);
    }
  }
}
