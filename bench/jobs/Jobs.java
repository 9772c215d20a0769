import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** java Jobs NAME SIZE: the jobs of measure.py for Java. */
public final class Jobs {
    private record Tree(Tree left, Tree right) {}

    private static Tree grow(int depth) {
        return depth == 0 ? new Tree(null, null) : new Tree(grow(depth - 1), grow(depth - 1));
    }

    /** Keeps this many binary trees alive, and replaces each four times. */
    private static void replaceTrees(int trees) {
        Tree[] live = new Tree[trees];
        for (int i = 0; i < 5 * trees; i++) {
            live[i % trees] = grow(15);
        }
    }

    /** Hands empty tasks to a pool of eight threads, and waits for each. */
    private static void submitTasks(int tasks) throws ExecutionException, InterruptedException {
        ExecutorService pool = Executors.newFixedThreadPool(8);
        for (int i = 0; i < tasks; i++) {
            pool.submit(() -> 1).get();
        }
        pool.shutdown();
    }

    public static void main(String[] args) throws ExecutionException, InterruptedException {
        int size = Integer.parseInt(args[1]);
        switch (args[0]) {
            case "heap" -> replaceTrees(size);
            case "pool" -> submitTasks(size);
            default -> throw new IllegalArgumentException("unknown job: " + args[0]);
        }
    }
}
