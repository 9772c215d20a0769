import java.util.concurrent.atomic.AtomicInteger;

/** Four threads increment one field. */
public class Counter {
    final AtomicInteger whole = new AtomicInteger();
    long plain;

    void add(boolean fixed) {
        for (int i = 0; i < 500; i++) {
            if (fixed) whole.incrementAndGet();
            else plain++;
        }
    }

    public static void main(String[] args) throws InterruptedException {
        boolean fixed = args.length > 0;
        Counter c = new Counter();
        Race.run(() -> c.add(fixed), () -> c.add(fixed), 2);
        Race.show(c.plain + c.whole.get() != 2000, "an increment was lost");
    }
}
