import java.util.concurrent.atomic.AtomicInteger;

/** A reference count that is read and then set, so that no holder or two of them take themselves for the last. */
public class Refcount {
    static final AtomicInteger references = new AtomicInteger(4);
    static final AtomicInteger freed = new AtomicInteger();

    static void drop(boolean fixed) {
        int left = fixed ? references.decrementAndGet() : references.get() - 1;
        if (!fixed) references.set(left);
        if (left == 0) freed.incrementAndGet();
    }

    public static void main(String[] args) throws InterruptedException {
        boolean fixed = args.length > 0;
        Race.run(() -> drop(fixed), () -> drop(fixed), 2);
        Race.show(freed.get() != 1, "it was not freed exactly once");
    }
}
