package io.cusinart.process;

import java.lang.reflect.Field;

/** Prints the environment that its parent has set up. */
final class ShowMain {

  private final String property = System.getProperty("shown", "");

  private ShowMain() {}

  public static void main(String[] args) throws ReflectiveOperationException {
    // Sets a final field as deserialization does, for which the JVM must print no warning.
    var shown = new ShowMain();
    Field field = ShowMain.class.getDeclaredField("property");
    field.setAccessible(true);
    field.set(shown, shown.property);

    System.out.println(System.getenv("SHOWN"));
    System.out.println(shown.property);
    System.out.println(System.getProperty("user.dir"));
    System.out.println(System.getProperty(ParentWatch.PARENT_PID));
  }
}
