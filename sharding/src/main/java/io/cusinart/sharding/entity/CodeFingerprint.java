package io.cusinart.sharding.entity;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.zip.CRC32;

/**
 * A checksum of the code that a class can run: its class file, and those of the application's
 * classes that it calls, extends or permits, directly or indirectly. Immutable.
 *
 * @param classes the internal names of the classes that it covers
 */
record CodeFingerprint(int checksum, Set<String> classes) {

  /** Bounds the reading of libraries. The search is breadth-first, so near classes come first. */
  private static final int MAX_CLASSES = 2_000;

  private static final ClassValue<CodeFingerprint> KNOWN =
      new ClassValue<>() {
        @Override
        protected CodeFingerprint computeValue(Class<?> type) {
          ClassLoader loader = type.getClassLoader();
          String name = internalNameOf(type);
          try {
            return loader == null || type.isArray()
                ? new CodeFingerprint(0, Set.of())
                : read(name, loader);
          } catch (IOException | IllegalArgumentException _) {
            // Unknown code equals that of no other node.
            return new CodeFingerprint(ThreadLocalRandom.current().nextInt(), Set.of(name));
          }
        }
      };

  /** Returns the fingerprint of a class; of its outermost class for a lambda. Blocks at first. */
  static CodeFingerprint of(Class<?> type) {
    return KNOWN.get(type.isHidden() ? type.getNestHost() : type);
  }

  /** Returns a checksum of the code of another class; 0 if this fingerprint covers it. */
  int checksumOfOther(Class<?> type) {
    return classes.contains(internalNameOf(type)) ? 0 : of(type).checksum;
  }

  private static String internalNameOf(Class<?> type) {
    return type.getName().replace('.', '/');
  }

  private static CodeFingerprint read(String root, ClassLoader loader) throws IOException {
    var checksum = new CRC32();
    var seen = new HashSet<>(Set.of(root));
    var queue = new ArrayDeque<>(seen);
    while (!queue.isEmpty()) {
      String name = queue.remove();
      try (InputStream file = loader.getResourceAsStream(name + ".class")) {
        if (file != null) {
          byte[] bytes = file.readAllBytes();
          checksum.update(bytes);
          for (String each : referencesOf(ClassFile.of().parse(bytes))) {
            if (seen.size() < MAX_CLASSES && isFollowed(each, root) && seen.add(each)) {
              queue.add(each);
            }
          }
        } else if (name.equals(root)) {
          throw new IOException("no class file");
        }
      }
    }
    return new CodeFingerprint((int) checksum.getValue(), Set.copyOf(seen));
  }

  private static List<String> referencesOf(ClassModel model) {
    var classes = new ArrayList<ClassEntry>(model.interfaces());
    model.superclass().ifPresent(classes::add);
    model
        .findAttribute(Attributes.permittedSubclasses())
        .ifPresent(permitted -> classes.addAll(permitted.permittedSubclasses()));
    for (PoolEntry each : model.constantPool()) {
      if (each instanceof MemberRefEntry member) {
        classes.add(member.owner());
      }
    }
    return classes.stream().map(ClassEntry::asInternalName).toList();
  }

  /** Leaves out arrays, the JDK and the runtime, unless the entity is in the same package. */
  private static boolean isFollowed(String name, String root) {
    return name.startsWith("io/cusinart/")
        ? name.substring(0, name.lastIndexOf('/'))
            .equals(root.substring(0, Math.max(0, root.lastIndexOf('/'))))
        : !name.startsWith("[")
            && !name.startsWith("java/")
            && ClassLoader.getPlatformClassLoader().getResource(name + ".class") == null;
  }
}
