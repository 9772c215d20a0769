import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;

/** A lock-free stack whose pop compares only the head. The twin also counts changes in the upper bits. */
public class Aba {
    static final int NODES = 4;
    static final AtomicIntegerArray next = new AtomicIntegerArray(NODES + 1);
    static final AtomicIntegerArray taken = new AtomicIntegerArray(NODES + 1);
    static final AtomicLong head = new AtomicLong();
    static volatile boolean bad;

    static long link(long old, int node, boolean fixed) {
        return fixed ? ((old >> 16) + 1) << 16 | node : node;
    }

    static int pop(boolean fixed) {
        while (true) {
            long old = head.get();
            int node = (int) (old & 0xffff);
            if (node == 0) return 0;
            long rest = link(old, next.get(node), fixed);
            if (head.compareAndSet(old, rest)) return node;
        }
    }

    static void push(int node, boolean fixed) {
        long old;
        do {
            old = head.get();
            next.set(node, (int) (old & 0xffff));
        } while (!head.compareAndSet(old, link(old, node, fixed)));
    }

    static void giveBack(int node, boolean fixed) {
        if (node == 0) return;
        taken.decrementAndGet(node);
        push(node, fixed);
    }

    static void work(boolean fixed) {
        for (int i = 0; i < 60; i++) {
            int a = pop(fixed);
            int b = pop(fixed);
            if ((a != 0 && taken.getAndIncrement(a) != 0) || (b != 0 && taken.getAndIncrement(b) != 0)) bad = true;
            giveBack(a, fixed);
            giveBack(b, fixed);
            Thread.yield();
        }
    }

    public static void main(String[] args) throws InterruptedException {
        boolean fixed = args.length > 0;
        for (int i = 1; i <= NODES; i++) push(i, fixed);
        Race.run(() -> work(fixed), () -> work(fixed), 2);
        Race.show(bad, "two threads held the same node");
    }
}
