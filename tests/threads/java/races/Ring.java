import java.util.concurrent.locks.LockSupport;

/** A ring buffer whose producer moves the index before it has stored the value. */
public class Ring {
    static final int SIZE = 8;
    static final int COUNT = 300;
    static final int[] slots = new int[SIZE];
    static volatile int head;
    static volatile int tail;
    static volatile boolean bad;

    static void produce(boolean fixed) {
        for (int i = 1; i <= COUNT; i++) {
            while (head - tail == SIZE) LockSupport.parkNanos(1000);
            if (fixed) {
                slots[head % SIZE] = i;
                head++;
            } else {
                slots[head++ % SIZE] = i;
            }
        }
    }

    static void consume() {
        for (int i = 1; i <= COUNT; i++) {
            while (head == tail) LockSupport.parkNanos(1000);
            if (slots[tail % SIZE] != i) bad = true;
            tail++;
        }
    }

    public static void main(String[] args) throws InterruptedException {
        boolean fixed = args.length > 0;
        Race.run(() -> produce(fixed), Ring::consume, 1);
        Race.show(bad, "a slot was read before it was written");
    }
}
