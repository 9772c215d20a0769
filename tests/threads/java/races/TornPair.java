/** Each synchronized method is atomic, but the reader calls two of them. */
public class TornPair {
    static volatile boolean bad;
    private long a;
    private long b;

    synchronized void set(long value) {
        a = value;
        b = -value;
    }

    synchronized long first() {
        return a;
    }

    synchronized long second() {
        return b;
    }

    synchronized long sum() {
        return first() + second();
    }

    void write() {
        for (int i = 1; i <= 200; i++) set(i);
    }

    void read(boolean fixed) {
        for (int i = 0; i < 200; i++) {
            if ((fixed ? sum() : first() + second()) != 0) bad = true;
        }
    }

    public static void main(String[] args) throws InterruptedException {
        boolean fixed = args.length > 0;
        TornPair p = new TornPair();
        Race.run(p::write, () -> p.read(fixed), 1);
        Race.show(bad, "the two fields did not agree");
    }
}
