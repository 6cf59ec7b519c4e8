import java.io.PrintWriter;
import java.util.stream.Stream;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/// Runs the named JUnit classes, and exits with 0 only if tests ran and all of them passed.
void main(String[] classes) {
    var listener = new SummaryGeneratingListener();
    var selectors = Stream.of(classes).map(DiscoverySelectors::selectClass).toList();
    LauncherFactory.create()
            .execute(LauncherDiscoveryRequestBuilder.request().selectors(selectors).build(), listener);
    var summary = listener.getSummary();
    summary.printFailuresTo(new PrintWriter(System.out, true), 20);
    IO.println("%d of %d tests passed".formatted(summary.getTestsSucceededCount(), summary.getTestsFoundCount()));
    System.exit(summary.getTestsSucceededCount() > 0 && summary.getTotalFailureCount() == 0 ? 0 : 1);
}
