/** A reader of two fields tests the sequence number, but does not try again when it has changed. */
public class Seqlock {
    static volatile int sequence;
    static volatile int a;
    static volatile int b;
    static volatile boolean bad;

    static void write() {
        for (int i = 1; i <= 300; i++) {
            sequence++;
            a = i;
            b = i;
            sequence++;
        }
    }

    static void read(boolean fixed) {
        for (int i = 0; i < 300; i++) {
            int before = sequence;
            if (before % 2 != 0) continue;
            int x = a;
            int y = b;
            if (fixed && sequence != before) continue;
            if (x != y) bad = true;
        }
    }

    public static void main(String[] args) throws InterruptedException {
        boolean fixed = args.length > 0;
        Race.run(Seqlock::write, () -> read(fixed), 1);
        Race.show(bad, "two fields that belong together were read apart");
    }
}
