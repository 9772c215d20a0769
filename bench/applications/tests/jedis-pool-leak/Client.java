import redis.clients.jedis.ConnectionPoolConfig;
import redis.clients.jedis.JedisPooled;

/** Closing a pipeline returns its connection to the pool. */
public class Client {
    public static void main(String[] args) throws Exception {
        var config = new ConnectionPoolConfig();
        config.setMaxWait(java.time.Duration.ofSeconds(2));
        var redis = new JedisPooled(config, "127.0.0.1", 6379);
        Control.setupComplete();
        for (int i = 0; i < 10; i++) {
            try (var p = redis.pipelined()) {
                p.incr("hits");
                p.expire("hits", 60);
            } catch (RuntimeException e) {
                System.out.println(e);
            }
            Thread.sleep(1000);
        }
        if (redis.getPool().getNumActive() != 0) {
            Control.fail("a connection was not returned");
        }
        System.exit(0);
    }
}
