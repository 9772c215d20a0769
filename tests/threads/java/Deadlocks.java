import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** Two pairs of threads lock in opposite orders. With the argument "always", the first pair deadlocks in every run. */
public class Deadlocks {
    static void route(Object first, Object second, boolean waits) {
        synchronized (first) {
            if (waits) java.util.concurrent.locks.LockSupport.parkNanos(10_000_000);
            synchronized (second) { // the deadlock of monitors
                second.hashCode();
            }
        }
    }

    static void pay(Lock first, Lock second) {
        first.lock();
        second.lock(); // the deadlock of locks
        second.unlock();
        first.unlock();
    }

    static void together(Runnable a, Runnable b) throws InterruptedException {
        Thread x = new Thread(a);
        Thread y = new Thread(b);
        x.start();
        y.start();
        x.join();
        y.join();
    }

    public static void main(String[] args) throws InterruptedException {
        boolean always = args.length > 0;
        Lock a = new ReentrantLock();
        Lock b = new ReentrantLock();

        together(() -> route(a, b, always), () -> route(b, a, always));
        together(() -> pay(a, b), () -> pay(b, a));
    }
}
