import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;

/** Check, then act: two threads take the last ticket. */
public class CheckAct {
    static final ReentrantLock lock = new ReentrantLock();
    static final AtomicInteger sold = new AtomicInteger();
    static int tickets = 1;

    static void buy(boolean fixed) {
        if (fixed) lock.lock();
        if (tickets > 0) {
            tickets--;
            sold.incrementAndGet();
        }
        if (fixed) lock.unlock();
    }

    public static void main(String[] args) throws InterruptedException {
        boolean fixed = args.length > 0;
        Race.run(() -> buy(fixed), () -> buy(fixed), 2);
        Race.show(sold.get() != 1, "one ticket was sold twice");
    }
}
