import java.io.ObjectStreamClass;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/** Prints what the agent must not change, and uses each form of instruction that it moves or surrounds. */
@SuppressWarnings("serial")
public class Unchanged implements Serializable {
    static double total;
    long wide;
    int[] missing;
    Unchanged next;

    /** Its constructor stores the outer object before it calls that of its superclass. */
    class Inner extends ArrayList<String> {
        Inner(boolean large) {
            super(large ? (int) wide : 1);
        }
    }

    static synchronized int choose(int n) {
        switch (n) {
            case 1: total++; break;
            case 2: total += 2; break;
            case 3: return (int) total;
            default: break;
        }
        switch (n) {
            case -1000: return -1;
            case 1000: return (int) --total;
            default: return 0;
        }
    }

    synchronized void fail() {
        synchronized (Unchanged.class) {
            next.missing[0]++;
        }
    }

    static void attempt(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            e.printStackTrace(System.out);
        }
    }

    public static void main(String[] args) {
        Unchanged u = new Unchanged();
        long[] longs = {1, 2};
        double[] doubles = {0.5};
        AtomicLong atomic = new AtomicLong(5);
        Map<String, Long> map = new TreeMap<>();
        List<String> none = null;

        u.wide = longs[1] += 40;
        doubles[0] *= u.wide;
        atomic.compareAndSet(5, u.wide);
        map.merge("key", atomic.get(), Long::sum);
        for (int n : new int[] {1, 2, 3, 4, 1000, -1000}) System.out.println(choose(n));
        System.out.println(Arrays.toString(longs) + doubles[0] + map + u.new Inner(true));
        attempt(u::fail);
        u.next = u;
        attempt(u::fail);
        attempt(() -> none.add(0, "text"));
        attempt(() -> new ArrayList<String>().remove(3));
        System.out.println(ObjectStreamClass.lookup(Unchanged.class).getSerialVersionUID());
        System.out.println(Arrays.toString(args) + System.getenv("JAVA_TOOL_OPTIONS"));
    }
}
