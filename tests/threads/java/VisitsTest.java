import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.Test;

/** Each call of the map is atomic, but a get and a put together are not. */
public class VisitsTest {
    @Test
    public void countsEveryVisit() throws InterruptedException {
        Map<String, Integer> visits = new ConcurrentHashMap<>(Map.of("home", 0));
        Callable<Integer> visit = () -> visits.put("home", visits.get("home") + 1);
        ExecutorService pool = Executors.newFixedThreadPool(2);

        pool.invokeAll(List.of(visit, visit));
        pool.shutdown();
        assertEquals("visits", 2, (int) visits.get("home"));
    }
}
