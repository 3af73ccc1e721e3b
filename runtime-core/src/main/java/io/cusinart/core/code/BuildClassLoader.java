package io.cusinart.core.code;

import io.cusinart.api.ContextPropagator;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLConnection;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The class loader of one build. It sees the JDK and the API of the node. All other classes,
 * including libraries that the node uses too, come from the build itself. Thread-safe.
 */
public sealed class BuildClassLoader extends URLClassLoader permits ShippedClassLoader {
  /** The packages of the API, and of the libraries whose types appear in it. */
  private static final List<String> API_PREFIXES =
      List.of(
          "io.cusinart.api.",
          "io.cusinart.chat.",
          "io.cusinart.core.",
          "io.cusinart.dashboard.",
          "io.cusinart.dataflow.",
          "io.cusinart.files.",
          "io.cusinart.healing.",
          "io.cusinart.kvs.",
          "io.cusinart.log.",
          "io.cusinart.sharding.",
          "io.cusinart.state.",
          "com.fasterxml.jackson.annotation.",
          "com.typesafe.config.",
          "org.jspecify.",
          "org.slf4j.");

  /** The implementation of SLF4J, whose loggers a program may cast to its classes. */
  private static final String LOGBACK = "ch.qos.logback.";

  private static final String PEKKO_CLASS = "org/apache/pekko/actor/ActorSystem.class";

  static {
    registerAsParallelCapable();
  }

  private final ClassLoader node;
  private final Set<String> serviceTypes;

  /**
   * Creates a loader.
   *
   * @param node the loader of the node's own classes
   * @param serviceTypes names of further classes that are taken from the node
   */
  public BuildClassLoader(List<Path> entries, ClassLoader node, Set<String> serviceTypes) {
    super(urlsOf(entries), getPlatformClassLoader());
    this.node = node;
    this.serviceTypes = Set.copyOf(serviceTypes);
  }

  /** Returns the URLs of jars and folders. */
  public static URL[] urlsOf(List<Path> entries) {
    return entries.stream().map(BuildClassLoader::urlOf).toArray(URL[]::new);
  }

  private static URL urlOf(Path entry) {
    try {
      return entry.toUri().toURL();
    } catch (MalformedURLException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  /** Tests if a class belongs to the runtime, or to a library whose types appear in its API. */
  public static boolean isApi(String name) {
    for (String prefix : API_PREFIXES) {
      if (name.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  /** Tests if a class or package is taken from the node, if the node has it. */
  static boolean belongsToNode(String name) {
    return isApi(name) || name.startsWith(LOGBACK);
  }

  /** Returns the names of the classes outside the API that are taken from the node. */
  public final Set<String> serviceTypes() {
    return serviceTypes;
  }

  /** Returns the loader of the node's own classes. */
  final ClassLoader node() {
    return node;
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    if (belongsToNode(name) || serviceTypes.contains(name)) {
      try {
        return node.loadClass(name);
      } catch (ClassNotFoundException _) {
        // The build may have classes in these packages that the node lacks.
      }
    }
    return findOwnClass(name);
  }

  /** Defines a class from the files of the build. */
  Class<?> findOwnClass(String name) throws ClassNotFoundException {
    return super.findClass(name);
  }

  /** Adds the default settings and the plugins of the node, which the classes of its API read. */
  @Override
  public Enumeration<URL> findResources(String name) throws IOException {
    var found = new ArrayList<URL>();
    if (isDefaultConfig(name) && findResource(PEKKO_CLASS) != null) {
      // The build's own Pekko refuses the settings of another version, and the node's serializers.
      if (name.equals("reference.conf")) {
        found.add(RuntimeDefaults.url());
      }
    } else if (name.endsWith(ContextPropagator.class.getName())) {
      // The node's propagators exist already, and the build may not see their classes.
      return super.findResources(name);
    } else if (isDefaultConfig(name) || name.startsWith("META-INF/services/io.cusinart.")) {
      found.addAll(Collections.list(node.getResources(name)));
    }
    found.addAll(Collections.list(super.findResources(name)));
    return Collections.enumeration(found);
  }

  private static boolean isDefaultConfig(String name) {
    return name.equals("reference.conf") || name.equals("version.conf");
  }

  /**
   * Bypasses the JDK's cache of open jars, because builds share files and are closed one by one.
   */
  @Override
  public @Nullable InputStream getResourceAsStream(String name) {
    return open(getResource(name));
  }

  /** Opens a resource without the JDK's cache of jars. Returns null if it cannot be read. */
  static @Nullable InputStream open(@Nullable URL url) {
    if (url == null) {
      return null;
    }
    try {
      URLConnection connection = url.openConnection();
      connection.setUseCaches(false);
      return connection.getInputStream();
    } catch (IOException _) {
      return null;
    }
  }
}
