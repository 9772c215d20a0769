import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.junit.Test;
import org.junit.runner.Description;
import org.junit.runner.JUnitCore;
import org.junit.runner.Request;
import org.junit.runner.manipulation.Filter;
import org.junit.runner.notification.Failure;
import org.junit.runner.notification.RunListener;

/** The part of SimrunLauncher that extends classes of JUnit 4. It is compiled against the project's version. */
public final class SimrunJunit4 extends RunListener {
    private Throwable thrown;
    private boolean skipped;

    /** Its run loads JUnit's classes. */
    public static final class Empty {
        @Test
        public void nothing() {}
    }

    public static void preload() {
        runWith(new RunListener(), Empty.class, Arrays.asList("nothing"));
    }

    /** Runs these methods in this order, or all if there are none. */
    public static void run(Class<?> tests, List<String> methods) {
        runWith(new SimrunJunit4(), tests, methods);
    }

    private static void runWith(RunListener listener, Class<?> tests, List<String> methods) {
        Request request = Request.aClass(tests);
        if (!methods.isEmpty()) {
            request = request.filterWith(new Filter() {
                @Override
                public boolean shouldRun(Description test) {
                    return methods.contains(methodOf(test)) || test.getChildren().stream().anyMatch(this::shouldRun);
                }

                @Override
                public String describe() {
                    return methods.toString();
                }
            });
        }
        if (!SimrunLauncher.hasAnnotation(tests, "org.junit.FixMethodOrder")) {
            request = request.sortWith(Comparator.comparingInt(test -> methods.indexOf(methodOf(test))));
        }
        JUnitCore core = new JUnitCore();
        core.addListener(listener);
        core.run(request);
    }

    /** The instances of a parameterized test are named METHOD[INDEX]. */
    private static String methodOf(Description test) {
        return String.valueOf(test.getMethodName()).replaceFirst("(?s)[\\[(].*", "");
    }

    /** Null for the class as a whole. An invalid class has only its error. */
    private static String nameOf(Description test) {
        return "initializationError".equals(test.getMethodName()) ? null : test.getMethodName();
    }

    @Override
    public void testStarted(Description test) {
        thrown = null;
        skipped = false;
        SimrunLauncher.started(nameOf(test));
    }

    @Override
    public void testFailure(Failure failure) {
        if (nameOf(failure.getDescription()) == null) {
            SimrunLauncher.ended(null, failure.getException(), false);
        } else if (thrown == null) {
            thrown = failure.getException();
        }
    }

    @Override
    public void testAssumptionFailure(Failure failure) {
        skipped = true;
        if (nameOf(failure.getDescription()) == null) {
            testIgnored(failure.getDescription());
        }
    }

    @Override
    public void testIgnored(Description test) {
        SimrunLauncher.ended(nameOf(test), null, true);
    }

    @Override
    public void testFinished(Description test) {
        if (nameOf(test) != null) {
            SimrunLauncher.ended(nameOf(test), thrown, skipped);
        }
    }
}
