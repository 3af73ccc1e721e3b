/** Runs javac in this JVM for each argument file, and fails at the first error. */
void main(String[] files) {
  ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
  for (String file : files) {
    if (javac.run(System.out, System.err, "@" + file) != 0) {
      System.exit(1);
    }
  }
  IO.println("Error Prone and NullAway have passed in " + files.length + " compilations");
}
