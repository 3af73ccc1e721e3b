package io.cusinart.core.internal.programs;

import io.cusinart.core.engine.Submitters;
import io.cusinart.core.internal.code.BuildServer;
import io.cusinart.core.internal.code.ClassPath;
import io.cusinart.core.internal.code.CodeSettings;
import io.cusinart.core.internal.debug.OutputPrinter;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.shared.SharedValues;

/** The services of a client for the workers that run its tasks. Thread-safe. */
public final class ClientSupport {
  private final Submitters submitters;
  private final UserObjectCodec codec;
  private final SharedValues shared;
  private final String host;
  private final CodeSettings settings;
  private final BuildServer server;

  /** Starts the services, and marks the client's tasks with its build. */
  public ClientSupport(
      KernelServices kernel, ClassPath classPath, Submitters submitters, SharedValues shared) {
    this.submitters = submitters;
    this.codec = submitters.codecsOf(null).values();
    this.shared = shared;
    this.host = classPath.host();
    this.settings = CodeSettings.from(kernel.config());
    this.server = new BuildServer(kernel, settings, classPath);
    OutputPrinter.start(kernel);
    submitters.setProgram(codec, originOf(classPath));
  }

  private Origin originOf(ClassPath classPath) {
    return new Origin(0, classPath.stamp(), settings.taskOutput(), null);
  }

  /** Asks the workers to compare their builds with this client's now. Does not block. */
  public void announceBuild() {
    server.announce();
  }

  /**
   * Makes the classes of another loader this client's build. For tests and benchmarks, which would
   * otherwise have to start a client for each build.
   */
  public void replaceBuild(ClassLoader loader) {
    var classPath = ClassPath.of(loader, host);
    UserObjectCodec next = codec.forLoader(loader);
    next.useStore(shared.storeOf(next));
    server.replace(classPath);
    submitters.setProgram(next, originOf(classPath));
  }
}
