/** A loop without syscalls. HotSpot gives it to C2 only after it has run in the code of C1. */
public class Hot {
    public static void main(String[] args) {
        int x = 1;
        for (int i = 0; i < 1000000; i++) {
            x = x * 31 + i;
        }
        System.out.println(x);
    }
}
