package io.cusinart.core.serialization.schemas;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Lets a replay decode the lambdas of a class that was edited since the task ran. Stateless.
 *
 * <p>The compiler numbers the serializable lambdas of a method, so a name stands for another lambda
 * once one was added or removed before it. An edit is therefore accepted only if the class still
 * has serializable lambdas of the same names and signatures.
 */
public final class EditedLambdas {

  private static final Pattern SERIALIZABLE = Pattern.compile("lambda\\$.+\\$[0-9a-f]+\\$\\d+");
  private static final ScopedValue<ClassLoader> ORIGINAL = ScopedValue.newInstance();

  private EditedLambdas() {}

  /** Runs an action in which lambdas may have been encoded with the classes of another loader. */
  public static <T> T accept(ClassLoader original, Callable<T> action) throws Exception {
    return ScopedValue.where(ORIGINAL, original).call(action::call);
  }

  /** Tests if the calling thread may decode lambdas of another version of this class. */
  public static boolean areAcceptedFor(Class<?> edited) {
    try {
      return ORIGINAL.isBound()
          && lambdasOf(Class.forName(edited.getName(), false, ORIGINAL.get()))
              .equals(lambdasOf(edited));
    } catch (ClassNotFoundException | LinkageError _) {
      return false;
    }
  }

  private static Set<String> lambdasOf(Class<?> type) {
    return Arrays.stream(type.getDeclaredMethods())
        .filter(method -> SERIALIZABLE.matcher(method.getName()).matches())
        .map(Method::toString)
        .collect(Collectors.toSet());
  }
}
