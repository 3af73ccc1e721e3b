package io.cusinart.testkit.process;

/** Prints the environment that its parent has set up. */
final class ShowMain {

  private ShowMain() {}

  public static void main(String[] args) {
    System.out.println(System.getenv("SHOWN"));
    System.out.println(System.getProperty("shown"));
    System.out.println(System.getProperty("user.dir"));
    System.out.println(System.getProperty(ParentWatch.PARENT_PID));
  }
}
