import redis.clients.jedis.JedisPool;
import redis.clients.jedis.JedisPoolConfig;

/** Each request closes its connection, so none is in use once the requests have ended. */
public class Client {
    private static void serve(JedisPool pool) {
        for (int i = 0; i < 10; i++) {
            try (var redis = pool.getResource()) {
                redis.incr("hits");
            } catch (RuntimeException e) {
                System.out.println(e);
            }
            java.util.concurrent.locks.LockSupport.parkNanos(500_000_000);
        }
    }

    public static void main(String[] args) throws Exception {
        var config = new JedisPoolConfig();
        config.setMaxWaitMillis(2000);
        config.setJmxEnabled(false);
        var pool = new JedisPool(config, "127.0.0.1", 6379);
        Control.setupComplete();
        var threads = new Thread[4];
        for (int i = 0; i < threads.length; i++) {
            threads[i] = new Thread(() -> serve(pool));
            threads[i].start();
        }
        for (var thread : threads) {
            thread.join();
        }
        if (pool.getNumActive() != 0) {
            Control.fail("a connection is in use although no request runs");
        }
        System.exit(0);
    }
}
