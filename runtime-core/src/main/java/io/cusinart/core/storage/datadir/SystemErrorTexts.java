package io.cusinart.core.storage.datadir;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The messages of the operating system for its error numbers. An {@link java.io.IOException} only
 * has the message, in the language of the machine; its number is found by comparing it with these
 * messages. Immutable.
 */
final class SystemErrorTexts {

  private static final int MAX_LENGTH = 1_024;

  /** The messages in English, for a JVM that does not allow native calls. */
  private static final Map<String, Integer> ENGLISH =
      Map.of(
          "Input/output error", Errno.EIO,
          "Too many open files in system", Errno.ENFILE,
          "Too many open files", Errno.EMFILE,
          "No space left on device", Errno.ENOSPC,
          "Read-only file system", Errno.EROFS,
          "Disk quota exceeded", Errno.EDQUOT);

  /** Error numbers of Linux. */
  static final class Errno {
    static final int EIO = 5;
    static final int ENFILE = 23;
    static final int EMFILE = 24;
    static final int ENOSPC = 28;
    static final int EROFS = 30;
    static final int EDQUOT = 122;

    private Errno() {}
  }

  private final Map<String, Integer> numbers;

  private SystemErrorTexts(Map<String, Integer> numbers) {
    this.numbers = Map.copyOf(numbers);
  }

  /** Returns the messages of this machine, in its language. */
  static SystemErrorTexts ofThisMachine() {
    var numbers = new HashMap<>(ENGLISH);
    try {
      MethodHandle strerror = strerror();
      for (int number : ENGLISH.values()) {
        var text = (MemorySegment) strerror.invokeExact(number);
        numbers.put(messageAt(text), number);
      }
    } catch (Throwable _) {
      // Native calls are not allowed, or the system has no `strerror`: the English messages remain.
    }
    return new SystemErrorTexts(numbers);
  }

  /** Returns the English messages together with these. */
  static SystemErrorTexts with(Map<String, Integer> others) {
    var numbers = new HashMap<>(ENGLISH);
    numbers.putAll(others);
    return new SystemErrorTexts(numbers);
  }

  @SuppressWarnings("restricted") // The caller handles a refusal.
  private static MethodHandle strerror() {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow("strerror"),
        FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT));
  }

  @SuppressWarnings("restricted") // The C library's messages are shorter and zero-terminated.
  private static String messageAt(MemorySegment text) {
    return text.reinterpret(MAX_LENGTH).getString(0);
  }

  /** Returns the messages of an error number. */
  List<String> textsOf(int number) {
    return numbers.entrySet().stream()
        .filter(each -> each.getValue() == number)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns the error number with this message. */
  Optional<Integer> numberOf(String text) {
    return Optional.ofNullable(numbers.get(text));
  }
}
