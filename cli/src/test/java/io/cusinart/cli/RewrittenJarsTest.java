package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassHierarchyResolver.ClassHierarchyInfo;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.reflect.Method;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Passes the classes of all modules and libraries through the rewriter of shipped builds, and
 * checks the changed ones with the JDK's verifier. This module has the longest class path.
 */
@Tag("slow")
final class RewrittenJarsTest {

  /** Takes the classes of optional libraries for interfaces, to which anything can be assigned. */
  private static final ClassFile VERIFIER =
      ClassFile.of(
          ClassFile.ClassHierarchyResolverOption.of(
              ClassHierarchyResolver.ofResourceParsing(RewrittenJarsTest.class.getClassLoader())
                  .orElse(_ -> ClassHierarchyInfo.ofInterface())
                  .cached()));

  private final Method rewrite;
  private final List<String> changed = new ArrayList<>();

  RewrittenJarsTest() throws ReflectiveOperationException {
    rewrite =
        Class.forName("io.cusinart.core.code.CallSiteRewriter")
            .getDeclaredMethod("rewrite", byte[].class);
    rewrite.setAccessible(true);
  }

  @Test
  void everyClassOfTheBuildStaysValid() throws IOException, ReflectiveOperationException {
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (entry.endsWith(".jar")) {
        try (var jar = FileSystems.newFileSystem(Path.of(entry))) {
          verifyAll(jar.getPath("/"));
        }
      } else if (entry.endsWith("classes")) {
        verifyAll(Path.of(entry));
      }
    }

    assertThat(changed).hasSizeGreaterThan(50).anyMatch(name -> name.startsWith("/scala/"));
  }

  private void verifyAll(Path root) throws IOException, ReflectiveOperationException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
        byte[] original = Files.readAllBytes(file);
        byte[] rewritten = (byte[]) rewrite.invoke(null, (Object) original);
        if (!Arrays.equals(original, rewritten)) {
          changed.add(file.toString());
          assertThat(VERIFIER.verify(rewritten))
              .as("%s", file)
              .hasSameSizeAs(VERIFIER.verify(original));
          assertThat(slotsOf(rewritten)).as("%s", file).isEqualTo(slotsOf(original));
        }
      }
    }
  }

  /** Returns the local variables of each method, against which the JVM checks its debug tables. */
  private static List<Integer> slotsOf(byte[] classFile) {
    return VERIFIER.parse(classFile).methods().stream()
        .flatMap(method -> method.code().stream())
        .map(code -> ((CodeAttribute) code).maxLocals())
        .toList();
  }
}
