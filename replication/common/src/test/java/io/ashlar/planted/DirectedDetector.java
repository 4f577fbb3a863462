package io.ashlar.planted;

import io.ashlar.model.Invariants;
import io.ashlar.planted.Detector.Detection;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary.Failure;

/** A JUnit test, written {@code Class} or {@code Class#method}. */
record DirectedDetector(String test) implements Detector {
  @Override
  public void resolve(SourceTree tests, ClassLoader loader) throws ReflectiveOperationException {
    selector(tests, loader);
  }

  @Override
  public Optional<Detection> run(SourceTree tests, ClassLoader loader, int searchSeeds)
      throws ReflectiveOperationException {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request().selectors(selector(tests, loader)).build(),
            listener);
    List<Failure> failures = listener.getSummary().getFailures();
    for (Failure failure : failures) {
      // Any other failure, such as a missing class, says nothing about the broken rule.
      if (isAssertion(failure.getException())
          && failure.getTestIdentifier().getSource().orElse(null) instanceof MethodSource source) {
        Detector method = new DirectedDetector(className() + "#" + source.getMethodName());
        return Optional.of(new Detection(method, failure.getException()));
      }
    }
    if (!failures.isEmpty()) {
      Throwable cause = failures.getFirst().getException();
      throw new IllegalStateException(test + " failed outside an assertion: " + cause, cause);
    }
    return Optional.empty();
  }

  /** Of the test, or of the product. */
  private static boolean isAssertion(Throwable failure) {
    StackTraceElement[] frames = failure.getStackTrace();
    return failure instanceof AssertionError
        || (frames.length > 0
            && frames[0].getClassName().equals(Invariants.class.getName())
            && frames[0].getMethodName().equals("check"));
  }

  @Override
  public String header() {
    return "Test: " + test + "\n";
  }

  private String className() {
    return test.replaceFirst("#.*", "");
  }

  private DiscoverySelector selector(SourceTree tests, ClassLoader loader)
      throws ReflectiveOperationException {
    Class<?> type = tests.load(className(), loader);
    if (test.equals(className())) {
      return DiscoverySelectors.selectClass(type);
    }
    for (Method method : type.getDeclaredMethods()) {
      if (test.endsWith("#" + method.getName())) {
        return DiscoverySelectors.selectMethod(type, method);
      }
    }
    throw new NoSuchMethodException(test);
  }
}
