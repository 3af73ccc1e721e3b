package io.cusinart.core.code;

import java.security.Provider;
import java.security.Security;
import java.sql.Driver;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import javax.imageio.spi.IIORegistry;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the providers of a build to the registries that the JDK fills only once, and removes them
 * again, as servlet containers do. Stateless.
 */
final class JdkRegistries {

  private static final Logger LOG = LoggerFactory.getLogger(JdkRegistries.class);
  private static final String SERVICES = "META-INF/services/";

  private static final List<String> IMAGE_PROVIDERS =
      List.of(
          "ImageReaderSpi",
          "ImageWriterSpi",
          "ImageTranscoderSpi",
          "ImageInputStreamSpi",
          "ImageOutputStreamSpi");

  private JdkRegistries() {}

  /** Registers the JDBC drivers and ImageIO plugins of a build. Runs code of the build. */
  static void register(ShippedClassLoader build) {
    try {
      if (build.findResource(SERVICES + "java.sql.Driver") != null) {
        runWith(build, () -> registerDrivers(build));
      }
      if (hasImagePlugins(build)) {
        initializeImageIo(build.node());
        runWith(build, IIORegistry.getDefaultInstance()::registerApplicationClasspathSpis);
      }
    } catch (ServiceConfigurationError | LinkageError | RuntimeException failed) {
      LOG.warn("A JDBC driver or ImageIO plugin of a program cannot be loaded", failed);
    }
  }

  private static void registerDrivers(ShippedClassLoader build) {
    // The only scan of DriverManager must find the drivers of the node.
    runWith(build.node(), DriverManager::getDrivers);
    // A driver registers itself when its class is initialized.
    ServiceLoader.load(Driver.class, build).forEach(_ -> {});
  }

  private static boolean hasImagePlugins(ShippedClassLoader build) {
    return IMAGE_PROVIDERS.stream()
        .anyMatch(name -> build.findResource(SERVICES + "javax.imageio.spi." + name) != null);
  }

  /** Creates the registry of ImageIO, which keeps its creator's context class loader for good. */
  static void initializeImageIo(ClassLoader node) {
    runWith(node, IIORegistry::getDefaultInstance);
  }

  private static void runWith(ClassLoader context, Runnable action) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(context);
    try {
      action.run();
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  /** Removes the JDBC drivers of a build. */
  static void deregisterDrivers(ShippedClassLoader build) throws Exception {
    if (build.hasUsed("java.sql.DriverManager")) {
      Class<?> copy = build.defineCopyOf(DriverDeregistration.class);
      ((Callable<?>) copy.getConstructor().newInstance()).call();
    }
  }

  /** Removes the ImageIO plugins of a build. */
  static void deregisterImagePlugins(ShippedClassLoader build) {
    if (hasImagePlugins(build) || build.hasUsed("javax.imageio.spi.IIORegistry")) {
      IIORegistry registry = IIORegistry.getDefaultInstance();
      var providers = new ArrayList<Object>();
      registry
          .getCategories()
          .forEachRemaining(category ->
              registry.getServiceProviders(category, false).forEachRemaining(providers::add));
      providers.stream()
          .filter(each -> isOf(build, each))
          .forEach(registry::deregisterServiceProvider);
    }
  }

  /** Removes the security providers of a build, so that the next one can add its own. */
  static void deregisterSecurityProviders(ShippedClassLoader build) {
    if (build.hasUsed("java.security.Security")) {
      for (Provider provider : Security.getProviders()) {
        if (isOf(build, provider)) {
          Security.removeProvider(provider.getName());
        }
      }
    }
  }

  /** Removes the MBeans of a build, so that the next one can use their names. */
  static void deregisterMBeans(ShippedClassLoader build) throws JMException {
    if (build.hasUsed("javax.management.MBeanServer")) {
      for (MBeanServer server : MBeanServerFactory.findMBeanServer(null)) {
        for (ObjectName name : server.queryNames(null, null)) {
          if (build.equals(server.getClassLoaderFor(name))) {
            server.unregisterMBean(name);
          }
        }
      }
    }
  }

  private static boolean isOf(ClassLoader build, Object provider) {
    return build.equals(provider.getClass().getClassLoader());
  }
}
