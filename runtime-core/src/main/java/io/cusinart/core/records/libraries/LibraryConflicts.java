package io.cusinart.core.records.libraries;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.module.ModuleDescriptor.Version;
import java.net.URL;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLogger;

/**
 * Finds libraries that cannot work beside the runtime's Kryo and Netty. They cause only warnings,
 * because an application may never call the code that fails. Class files are examined, which unlike
 * manifests survive in a fat jar. Stateless.
 */
public final class LibraryConflicts {

  /** A class that Kryo 5 has moved to another package. */
  private static final String OLD_KRYO = "com/esotericsoftware/kryo/io/UnsafeInput.class";

  /** A class of the transport that shares our Netty; see grpc/grpc-java#11284. */
  private static final String GRPC_NETTY = "io/grpc/netty/NettyChannelBuilder.class";

  private static final String GRPC_CONSTANTS = "io/grpc/internal/GrpcUtil.class";
  private static final String GRPC_FLOOR = "1.65.1";

  private LibraryConflicts() {}

  /** Logs each conflict of the runtime's class path. */
  public static void warn() {
    ClassLoader loader = LibraryConflicts.class.getClassLoader();
    warn(ofKryo(loader));
    warn(ofGrpc(loader));
  }

  private static void warn(Optional<String> conflict) {
    if (conflict.isEmpty()) {
      return;
    }
    Logger log = LoggerFactory.getLogger(LibraryConflicts.class);
    if (log instanceof NOPLogger) {
      System.getLogger(LibraryConflicts.class.getName())
          .log(System.Logger.Level.WARNING, conflict.get());
    } else {
      log.warn("{}", conflict.get());
    }
  }

  /** Describes an old Kryo on the class path, with the remedy. */
  public static Optional<String> ofKryo(ClassLoader loader) {
    URL old = loader.getResource(OLD_KRYO);
    if (old == null) {
      return Optional.empty();
    }
    return Optional.of(
        "Kryo in [%s] is older than the Kryo 5 that Cusinart needs and has the same class names, so either tasks or the library that uses it will fail; upgrade or exclude it, or relocate it together with that library"
            .formatted(old.getPath().replace(OLD_KRYO, "").replaceFirst("!?/$", "")));
  }

  static Optional<String> ofGrpc(ClassLoader loader) {
    if (loader.getResource(GRPC_NETTY) == null) {
      return Optional.empty();
    }
    return grpcVersion(loader)
        .filter(version -> version.matches("\\d+(\\.\\d+)+"))
        .filter(version -> Version.parse(version).compareTo(Version.parse(GRPC_FLOOR)) < 0)
        .map(version ->
            "grpc-netty [%s] is older than %s, so its calls may fail with the Netty 4.2 that Cusinart needs; upgrade gRPC, or use grpc-netty-shaded"
                .formatted(version, GRPC_FLOOR));
  }

  private static Optional<String> grpcVersion(ClassLoader loader) {
    try (InputStream in = loader.getResourceAsStream(GRPC_CONSTANTS)) {
      if (in == null) {
        return Optional.empty();
      }
      return ClassFile.of().parse(in.readAllBytes()).fields().stream()
          .filter(field -> field.fieldName().equalsString("IMPLEMENTATION_VERSION"))
          .findFirst()
          .flatMap(field -> field.findAttribute(Attributes.constantValue()))
          .map(value -> value.constant().constantValue().toString());
    } catch (IOException | IllegalArgumentException _) {
      return Optional.empty(); // An unreadable class is no reason to stop a node.
    }
  }
}
