import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/** Blocks in the way that its argument names. */
public class Stuck {
    static final Object routes = new Object(), peers = new Object();
    static final CountDownLatch bothHold = new CountDownLatch(2);

    static void take(Object first, Object second) {
        synchronized (first) {
            bothHold.countDown();
            while (bothHold.getCount() > 0) {
                LockSupport.parkNanos(1_000_000);
            }
            synchronized (second) {
                System.out.println("both");
            }
        }
    }

    static Object serve() throws Exception {
        try (ServerSocket server = new ServerSocket(7000, 1, InetAddress.getLoopbackAddress())) {
            return server.accept();
        }
    }

    public static void main(String[] args) throws Exception {
        switch (args[0]) {
            case "monitors":
                new Thread(() -> take(routes, peers), "add-route").start();
                new Thread(() -> take(peers, routes), "drop-peer").start();
                break;
            case "latch":
                bothHold.await();
                break;
            case "hook":
                CountDownLatch stop = new CountDownLatch(1);
                Runtime.getRuntime().addShutdownHook(new Thread(stop::countDown));
                stop.await();
                break;
            case "parks":
                Thread.currentThread().join();
                break;
            case "nested":
                var pool = Executors.newFixedThreadPool(1);
                pool.submit(() -> pool.submit(() -> 1).get()).get();
                break;
            case "cached":
                var lock = new ReentrantLock();
                Executors.newCachedThreadPool().submit(lock::lock).get();
                lock.lock();
                break;
            case "exits":
            case "stays":
                Thread parked = new Thread(() -> LockSupport.park());
                parked.setDaemon(args[0].equals("exits"));
                parked.start();
                new ProcessBuilder("true").start().waitFor();
                Executors.newCachedThreadPool().submit(() -> 1).get();
                break;
            case "terminates":
                var workers = Executors.newFixedThreadPool(1);
                workers.execute(() -> LockSupport.park());
                workers.shutdown();
                workers.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
                break;
            case "rests":
                LockSupport.parkNanos(Long.MAX_VALUE);
                break;
            case "sleeps":
                Thread.sleep(Long.MAX_VALUE);
                break;
            case "scheduled":
                Executors.newScheduledThreadPool(1).schedule(() -> 1, 1, TimeUnit.HOURS).get();
                break;
            case "namesake":
                Executors.newScheduledThreadPool(1, task -> new Thread(task, "Cleaner-1"))
                        .schedule(() -> System.exit(0), 1, TimeUnit.MINUTES).get();
                break;
            case "cleaner":
                java.lang.ref.Cleaner.create(task -> new Thread(task, "janitor")).register(routes, () -> { });
                bothHold.await();
                break;
            case "command":
                Executors.newSingleThreadExecutor().submit(Stuck::serve);
                new ProcessBuilder("cat").start().waitFor();
                break;
            case "put":
                Executors.newSingleThreadExecutor().submit(Stuck::serve);
                new SynchronousQueue<String>().put("job");
                break;
            case "idle":
                serve();
                break;
            case "udp":
                try (DatagramSocket server = new DatagramSocket()) {
                    server.receive(new DatagramPacket(new byte[1], 1));
                }
                break;
            case "polls":
                for (int i = 0; i < 30; i++) {
                    LockSupport.parkNanos(1_000_000_000);
                }
                break;
            default:
                bothHold.await(1, TimeUnit.MINUTES);
        }
    }
}
