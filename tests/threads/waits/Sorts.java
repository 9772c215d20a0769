import java.util.Arrays;
import java.util.SplittableRandom;

/** Waits in an irregular loop. Its first rounds run mostly in the JVM, which links the methods that they call. */
class Sorts {
	static volatile boolean done;

	public static void main(String[] args) {
		new Thread(() -> {
			try {
				Thread.sleep(5);
			} catch (InterruptedException e) {
				return;
			}
			done = true;
		}).start();
		SplittableRandom random = new SplittableRandom(1);
		int[] values = new int[64];
		long sum = 0;
		while (!done) {
			int k = random.nextInt(64);
			values[k] = random.nextInt();
			if (k < 8)
				Arrays.sort(values, 0, k * 4);
			else if (k < 30)
				sum += Arrays.binarySearch(values, k);
			else
				sum++;
		}
		System.out.println("ok " + sum);
	}
}
