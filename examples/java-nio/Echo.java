// A server that echoes with java.nio: one thread, a Selector. And a client of it with many threads, half of them with NIO's blocking
// channels and half with asynchronous ones. A transfer ends when its sender shuts down its side.
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

public class Echo {
	public static void main(String[] args) throws Exception {
		var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[1]));
		if (args[0].equals("server"))
			serve(address);
		else
			transfer(address, Integer.parseInt(args[2]));
	}

	/** What a connection has read and not yet written. */
	static class Pending {
		final ByteBuffer buffer = ByteBuffer.allocateDirect(4096);
		boolean ended;
	}

	static void serve(InetSocketAddress address) throws IOException {
		Selector selector = Selector.open();
		ServerSocketChannel server = ServerSocketChannel.open();
		server.bind(address, 100).configureBlocking(false);
		server.register(selector, SelectionKey.OP_ACCEPT);
		while (true) {
			selector.select();
			Iterator<SelectionKey> i = selector.selectedKeys().iterator();
			while (i.hasNext()) {
				SelectionKey key = i.next();
				i.remove();
				if (key.isAcceptable()) {
					SocketChannel c = server.accept();
					if (c == null)
						continue;
					c.configureBlocking(false);
					c.setOption(StandardSocketOptions.TCP_NODELAY, true);
					c.register(selector, SelectionKey.OP_READ, new Pending());
				} else {
					echo(key);
				}
			}
		}
	}

	static void echo(SelectionKey key) {
		var c = (SocketChannel) key.channel();
		var p = (Pending) key.attachment();
		try {
			if (key.isReadable() && c.read(p.buffer) < 0)
				p.ended = true;
			p.buffer.flip();
			c.write(p.buffer);
			p.buffer.compact();
			if (p.ended && p.buffer.position() == 0) {
				c.close();
				return;
			}
			key.interestOps((p.ended || !p.buffer.hasRemaining() ? 0 : SelectionKey.OP_READ)
				| (p.buffer.position() > 0 ? SelectionKey.OP_WRITE : 0));
		} catch (IOException e) {
			try {
				c.close();
			} catch (IOException ignored) {
			}
		}
	}

	static void transfer(InetSocketAddress address, int clients) throws Exception {
		ExecutorService pool = Executors.newFixedThreadPool(clients);
		List<Callable<Integer>> tasks = new ArrayList<>();
		for (int n = 0; n < clients; n++) {
			byte[] data = new byte[20000 + 1000 * n];
			new SplittableRandom(n).nextBytes(data);
			tasks.add(n % 2 == 0 ? () -> blocking(address, data) : () -> asynchronous(address, data));
		}
		List<Future<Integer>> results = pool.invokeAll(tasks);
		pool.shutdown(); // before a result can throw: its threads would keep the JVM alive
		int sum = 0;
		for (Future<Integer> f : results)
			sum += f.get();
		System.out.printf("%d clients, %d bytes came back as they were%n", clients, sum);
	}

	static int same(byte[] data, ByteBuffer back) {
		if (!Arrays.equals(data, Arrays.copyOf(back.array(), back.position())))
			throw new IllegalStateException("other bytes came back");
		return data.length;
	}

	static int blocking(InetSocketAddress address, byte[] data) throws Exception {
		ByteBuffer back = ByteBuffer.allocate(data.length + 1);
		try (SocketChannel c = SocketChannel.open(address)) {
			Thread writer = new Thread(() -> {
				ByteBuffer out = ByteBuffer.wrap(data);
				try {
					while (out.hasRemaining())
						c.write(out);
					c.shutdownOutput();
				} catch (IOException e) {
					e.printStackTrace();
				}
			});
			writer.start();
			while (c.read(back) >= 0) {
			}
			writer.join();
		}
		return same(data, back);
	}

	static int asynchronous(InetSocketAddress address, byte[] data) throws Exception {
		ByteBuffer out = ByteBuffer.wrap(data), back = ByteBuffer.allocate(data.length + 1);
		try (AsynchronousSocketChannel c = AsynchronousSocketChannel.open()) {
			c.connect(address).get();
			Future<Integer> write = c.write(out), read = c.read(back);
			while (true) {
				if (write != null && write.isDone()) {
					write = out.hasRemaining() ? c.write(out) : null;
					if (write == null)
						c.shutdownOutput();
				}
				if (read.get() < 0)
					break;
				read = c.read(back);
			}
		}
		return same(data, back);
	}
}
