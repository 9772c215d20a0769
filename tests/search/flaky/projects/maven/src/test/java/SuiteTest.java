import static org.junit.Assert.assertTrue;
import static org.junit.Assert.fail;

import org.junit.FixMethodOrder;
import org.junit.Ignore;
import org.junit.Test;
import org.junit.runners.MethodSorters;

@FixMethodOrder(MethodSorters.NAME_ASCENDING)
public class SuiteTest {
    private static boolean prepared;
    private int total;

    @Test
    public void healthy() {
        prepared = true;
    }

    @Test
    public void flaky() throws InterruptedException {
        Thread other = new Thread(() -> total++);
        other.start();
        total++;
        other.join();
        assertTrue("lost an update", total == 2);
    }

    @Test
    public void needsOther() {
        assertTrue("not prepared", prepared);
    }

    @Ignore
    @Test
    public void skipped() {}

    @Test
    public void wrong() {
        fail("wrong answer");
    }
}
