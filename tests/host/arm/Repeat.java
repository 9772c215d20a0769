/** Prints what differs between native runs: the order of threads, the time and a random number. */
final class Repeat {
    public static void main(String[] args) throws InterruptedException {
        StringBuffer seen = new StringBuffer("seen ");
        Thread other = new Thread() {
            @Override
            public void run() {
                seen.append(System.nanoTime());
            }
        };
        other.start();
        seen.append(Math.random());
        other.join();
        System.out.println(seen);
    }
}
