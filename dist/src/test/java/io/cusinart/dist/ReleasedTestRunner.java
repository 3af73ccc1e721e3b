package io.cusinart.dist;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs the tests of guides of the module in the working directory. */
final class ReleasedTestRunner {

  private static final String[] CLASSES = {
    ".*\\.guide\\.\\w+Test", ".*\\.samples\\.greeting\\.GreetingsTest"
  };

  private ReleasedTestRunner() {}

  /**
   * Exits with status 0 if tests have run and none has failed. Arguments are tests to leave out.
   */
  public static void main(String[] args) {
    PostDiscoveryFilter exclusions =
        test -> FilterResult.includedIf(!isListed(test, List.of(args)));
    var listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(
                    DiscoverySelectors.selectClasspathRoots(Set.of(Path.of("target/test-classes"))))
                .filters(ClassNameFilter.includeClassNamePatterns(CLASSES), exclusions)
                .build(),
            listener);

    TestExecutionSummary summary = listener.getSummary();
    var out = new PrintWriter(System.out, true, UTF_8);
    summary.printFailuresTo(out);
    out.printf(
        "%s tests passed, %s failed%n",
        summary.getTestsSucceededCount(), summary.getTotalFailureCount());
    System.exit(
        summary.getTestsSucceededCount() > 0 && summary.getTotalFailureCount() == 0 ? 0 : 1);
  }

  private static boolean isListed(TestDescriptor test, List<String> names) {
    return test.getSource().orElse(null) instanceof MethodSource source
        && names.contains(source.getJavaClass().getSimpleName() + "#" + source.getMethodName());
  }
}
