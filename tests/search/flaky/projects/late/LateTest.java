import static org.junit.Assert.assertNotEquals;

import org.junit.Test;

public class LateTest {
    private volatile int stage;

    private void advance() {
        stage = 1;
        stage = 2;
    }

    @Test
    public void stages() throws InterruptedException {
        new Thread(this::advance).start();
        Thread.sleep(100);
        assertNotEquals(1, stage);
    }
}
