// Two threads add to one ArrayList. SharedList [fixed]
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

public class SharedList {
    static final int ROUNDS = 3000;

    public static void main(String[] args) throws Exception {
        List<Integer> plain = new ArrayList<>();
        List<Integer> list = args.length > 0 ? Collections.synchronizedList(plain) : plain;
        Thread[] threads = new Thread[2];
        for (int i = 0; i < threads.length; i++) {
            threads[i] = new Thread() {
                @Override
                public void run() {
                    for (int k = 0; k < ROUNDS; k++) list.add(k);
                }
            };
            threads[i].start();
        }
        for (Thread thread : threads) thread.join();
        if (list.size() != 2 * ROUNDS || list.contains(null)) System.exit(1);
    }
}
