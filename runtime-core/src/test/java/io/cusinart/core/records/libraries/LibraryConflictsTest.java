package io.cusinart.core.records.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.attribute.ConstantValueAttribute;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LibraryConflictsTest {

  private static void writeClass(Path root, String name, String version) throws IOException {
    Path file = root.resolve(name + ".class");
    Files.createDirectories(file.resolveSibling(""));
    ClassFile.of()
        .buildTo(
            file,
            ClassDesc.ofInternalName(name),
            type ->
                type.withField(
                    "IMPLEMENTATION_VERSION",
                    ConstantDescs.CD_String,
                    field -> field.with(ConstantValueAttribute.of(version))));
  }

  private URLClassLoader loaderWith(Path root) throws IOException {
    return new URLClassLoader(new URL[] {root.toUri().toURL()}, getClass().getClassLoader());
  }

  @Test
  void oldKryoIsNamedAlthoughItComesLast(@TempDir Path root) throws IOException {
    try (var loader = loaderWith(root)) {
      assertThat(LibraryConflicts.ofKryo(loader)).isEmpty();

      writeClass(root, "com/esotericsoftware/kryo/io/UnsafeInput", "");

      assertThat(LibraryConflicts.ofKryo(loader).orElseThrow())
          .contains(root.getFileName() + "]", "exclude it");
    }
  }

  @Test
  void grpcConflictsOnlyIfItIsOldAndUsesTheSharedNetty(@TempDir Path root) throws IOException {
    try (var loader = loaderWith(root)) {
      writeClass(root, "io/grpc/internal/GrpcUtil", "1.62.2");
      assertThat(LibraryConflicts.ofGrpc(loader)).isEmpty();

      writeClass(root, "io/grpc/netty/NettyChannelBuilder", "");
      assertThat(LibraryConflicts.ofGrpc(loader).orElseThrow())
          .contains("[1.62.2]", "grpc-netty-shaded");

      writeClass(root, "io/grpc/internal/GrpcUtil", "1.100.0");
      assertThat(LibraryConflicts.ofGrpc(loader)).isEmpty();
    }
  }
}
