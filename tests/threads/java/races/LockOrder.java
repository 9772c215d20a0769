/** Two transfers in opposite directions deadlock. The twin always locks the same account first. */
public class LockOrder {
    private int balance;

    synchronized void deposit(int amount) {
        balance += amount;
    }

    synchronized void transfer(LockOrder to, int amount) {
        balance -= amount;
        to.deposit(amount);
    }

    public static void main(String[] args) throws InterruptedException {
        boolean fixed = args.length > 0;
        LockOrder x = new LockOrder();
        LockOrder y = new LockOrder();
        Race.run(() -> x.transfer(y, 1), fixed ? () -> x.transfer(y, -1) : () -> y.transfer(x, 1), 1);
    }
}
