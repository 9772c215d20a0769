import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/** Two threads fill one HashMap, so the race is in the JDK's code. */
public class Library {
    static final int COUNT = 100;

    static void fill(Map<Integer, Integer> map, int first) {
        for (int i = 0; i < COUNT; i++) map.put(first + i, i);
    }

    public static void main(String[] args) throws InterruptedException {
        boolean fixed = args.length > 0;
        Map<Integer, Integer> map = fixed ? Collections.synchronizedMap(new HashMap<>()) : new HashMap<>();
        Race.run(() -> fill(map, 0), () -> fill(map, COUNT), 1);
        Race.show(map.size() != 2 * COUNT, "an entry was lost");
    }
}
