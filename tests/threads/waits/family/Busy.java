import java.io.File;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;

/** Busy LOOP ENDING SIGNALS MILLISECONDS: the Java member of the family (run.sh describes the arguments). */
class Busy {
	static final Object LOCK = new Object();
	static volatile boolean done;
	static long rounds, odd, even, deadline;
	static LongSupplier now = System::nanoTime;

	static boolean goesOn() {
		return deadline != 0 ? now.getAsLong() < deadline : !done;
	}

	static void runLoop(String loop) {
		ConcurrentLinkedQueue<Integer> queue = new ConcurrentLinkedQueue<>();
		File absent = new File("/absent");
		int x = 1;
		queue.add(1);
		switch (loop) {
		case "spin" -> { while (goesOn()) { } }
		case "count" -> { while (goesOn()) rounds++; }
		case "lock" -> { while (goesOn()) synchronized (LOCK) { rounds++; } }
		case "yield" -> { while (goesOn()) Thread.yield(); }
		case "requeue" -> { while (goesOn()) queue.add(queue.poll()); }
		case "paths" -> {
			while (goesOn()) {
				x = x * 1103515245 + 12345;
				if ((x >> 16 & 1) != 0)
					odd++;
				else
					for (int i = x >> 20 & 3; i != 0; i--)
						even++;
			}
		}
		case "poll" -> { while (goesOn()) absent.exists(); }
		case "wall", "monotonic", "cpu" -> { while (goesOn()) now.getAsLong(); }
		default -> System.exit(2);
		}
	}

	static void later(long milliseconds, Runnable action) {
		Thread t = new Thread(() -> {
			try {
				Thread.sleep(milliseconds);
			} catch (InterruptedException e) {
				return;
			}
			action.run();
		});
		t.setDaemon(true);
		t.start();
	}

	/** Returns what raises the signal. javac warns of every direct use of sun.misc.Signal. */
	static Runnable handle(String name, Runnable action) throws ReflectiveOperationException {
		Class<?> type = Class.forName("sun.misc.Signal"), handler = Class.forName("sun.misc.SignalHandler");
		Object signal = type.getConstructor(String.class).newInstance(name);
		Method raise = type.getMethod("raise", type);
		type.getMethod("handle", type, handler).invoke(null, signal,
			Proxy.newProxyInstance(Busy.class.getClassLoader(), new Class<?>[] {handler}, (proxy, method, args) -> {
				action.run();
				return null;
			}));
		return () -> {
			try {
				raise.invoke(null, signal);
			} catch (ReflectiveOperationException e) {
				System.exit(2);
			}
		};
	}

	public static void main(String[] args) throws ReflectiveOperationException {
		long wait = Long.parseLong(args[3]);
		if (args[0].equals("wall"))
			now = () -> System.currentTimeMillis() * 1000000;
		else if (args[0].equals("cpu"))
			now = ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime;
		if (args[2].equals("signals")) {
			Semaphore seen = new Semaphore(0);
			Runnable raise = handle("USR1", seen::release);
			later(0, () -> {
				for (;;) {
					raise.run();
					seen.acquireUninterruptibly();
				}
			});
		}
		if (args[1].equals("thread")) {
			later(wait, () -> { synchronized (LOCK) { done = true; } });
		} else if (args[1].equals("signal")) {
			later(wait, handle("ALRM", () -> done = true));
		} else {
			deadline = now.getAsLong() + wait * 1000000;
		}
		runLoop(args[0]);
		System.out.println("ended");
	}
}
