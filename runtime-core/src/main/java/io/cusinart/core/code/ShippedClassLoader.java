package io.cusinart.core.code;

import io.cusinart.core.code.environment.BuildEnvironment;
import io.cusinart.core.code.environment.ConfigCalls;
import io.cusinart.core.code.environment.EnvironmentCalls;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * The class loader of a build on a worker. It defines classes through {@link CallSiteRewriter}, so
 * that it knows the {@link ProgramResources} that they create. Thread-safe.
 */
final class ShippedClassLoader extends BuildClassLoader implements BuildEnvironment.Owner {

  static {
    registerAsParallelCapable();
  }

  private record Jar(JarFile file, URL url) {}

  private final List<Jar> jars = new ArrayList<>();
  private final ProgramResources resources = new ProgramResources();
  private final BuildLogging logging = new BuildLogging();
  private final BuildEnvironment environment;

  /** Opens the jars of a build. */
  ShippedClassLoader(
      List<Path> files, ClassLoader node, Set<String> serviceTypes, BuildEnvironment environment)
      throws IOException {
    super(files, node, serviceTypes);
    this.environment = environment;
    URL[] urls = urlsOf(files);
    try {
      for (int i = 0; i < urls.length; i++) {
        var file =
            new JarFile(files.get(i).toFile(), true, ZipFile.OPEN_READ, JarFile.runtimeVersion());
        jars.add(new Jar(file, urls[i]));
      }
    } catch (IOException failed) {
      close();
      throw failed;
    }
  }

  ProgramResources resources() {
    return resources;
  }

  BuildLogging logging() {
    return logging;
  }

  @Override
  public BuildEnvironment environment() {
    return environment;
  }

  /** Tests if code of this build has used a class, which may be one of the JDK. */
  boolean hasUsed(String className) {
    return findLoadedClass(className) != null;
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (name.startsWith("javax.imageio.")) {
      JdkRegistries.initializeImageIo(node());
    }
    return super.loadClass(name, resolve);
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    try {
      for (Class<?> copied : List.of(EnvironmentCalls.class, ConfigCalls.class)) {
        if (name.equals(copied.getName())) {
          return defineCopyOf(copied);
        }
      }
      return super.findClass(name);
    } catch (IOException failed) {
      throw new ClassNotFoundException(name, failed);
    }
  }

  @Override
  Class<?> findOwnClass(String name) throws ClassNotFoundException {
    String path = name.replace('.', '/') + ".class";
    try {
      for (Jar jar : jars) {
        JarEntry entry = jar.file().getJarEntry(path);
        if (entry != null) {
          return define(name, jar, entry);
        }
      }
    } catch (IOException | IllegalStateException failed) { // the latter if the build was unloaded
      throw new ClassNotFoundException(name, failed);
    }
    throw new ClassNotFoundException(name);
  }

  private Class<?> define(String name, Jar jar, JarEntry entry) throws IOException {
    byte[] bytes;
    try (InputStream in = jar.file().getInputStream(entry)) {
      bytes = CallSiteRewriter.rewrite(in.readAllBytes());
    }
    String packageName = name.substring(0, Math.max(0, name.lastIndexOf('.')));
    if (!packageName.isEmpty() && getDefinedPackage(packageName) == null) {
      Manifest manifest = jar.file().getManifest();
      try {
        definePackage(packageName, manifest == null ? new Manifest() : manifest, jar.url());
      } catch (IllegalArgumentException _) {
        // Another thread has just defined the package.
      }
    }
    return defineClass(
        name, bytes, 0, bytes.length, new CodeSource(jar.url(), entry.getCodeSigners()));
  }

  /** Defines a copy of a class of the runtime, for code that depends on its loader. */
  Class<?> defineCopyOf(Class<?> type) throws IOException {
    try (InputStream in = type.getResourceAsStream(type.getSimpleName() + ".class")) {
      if (in == null) {
        throw new IOException("the class file of " + type.getName() + " is missing");
      }
      byte[] bytes = in.readAllBytes();
      return defineClass(type.getName(), bytes, 0, bytes.length);
    }
  }

  @Override
  protected @Nullable String findLibrary(String name) {
    return NativeLibraries.find(name).map(path -> NativeLibraries.pathFor(this, path)).orElse(null);
  }

  @Override
  public void close() throws IOException {
    super.close();
    for (Jar jar : jars) {
      jar.file().close();
    }
  }
}
