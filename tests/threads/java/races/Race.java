/** What the programs of this folder share. Each has one race; the argument "fixed" runs its correct twin. */
final class Race {
    private Race() {}

    interface Work {
        void run() throws InterruptedException;
    }

    static void run(Work a, Work b, int pairs) throws InterruptedException {
        Thread[] threads = new Thread[2 * pairs];
        for (int i = 0; i < threads.length; i++) {
            Work work = i % 2 == 0 ? a : b;
            threads[i] = new Thread(() -> {
                try {
                    work.run();
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            });
        }
        for (Thread thread : threads) thread.start();
        for (Thread thread : threads) thread.join();
    }

    static void show(boolean bad, String what) {
        if (!bad) return;
        System.out.println(what);
        System.exit(1);
    }
}
