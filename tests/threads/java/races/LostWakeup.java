/** The waiter tests its condition outside the monitor, so it can miss the notification and wait for ever. */
public class LostWakeup {
    static final Object lock = new Object();
    static volatile boolean ready;

    static void signal() {
        synchronized (lock) {
            ready = true;
            lock.notifyAll();
        }
    }

    static void await(boolean fixed) throws InterruptedException {
        while (!ready) {
            synchronized (lock) {
                if (!fixed || !ready) lock.wait();
            }
        }
    }

    public static void main(String[] args) throws InterruptedException {
        boolean fixed = args.length > 0;
        Race.run(() -> await(fixed), LostWakeup::signal, 1);
    }
}
