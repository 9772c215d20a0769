/** Double-checked initialisation that publishes the object before it is complete. */
public class DoubleChecked {
    static final class Config {
        int size;
        int limit;
    }

    static volatile Config config;
    static volatile boolean bad;

    static void use(boolean fixed) {
        Config c = config;
        if (c == null) {
            synchronized (DoubleChecked.class) {
                c = config;
                if (c == null) {
                    c = new Config();
                    if (!fixed) config = c;
                    for (int i = 0; i < 30; i++) c.size = i;
                    c.limit = 10;
                    config = c;
                }
            }
        }
        if (c.limit != 10) bad = true;
    }

    public static void main(String[] args) throws InterruptedException {
        boolean fixed = args.length > 0;
        Race.run(() -> use(fixed), () -> use(fixed), 3);
        Race.show(bad, "a thread saw it half initialised");
    }
}
