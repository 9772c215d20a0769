// Tasks, threads, sockets, a pool, a race between threads, garbage, a sleep, randomness and the date.
// needs: dotnet
// soak: it is not in Debian
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;

var watch = Stopwatch.StartNew();
var listener = new TcpListener(IPAddress.Loopback, 7777);
listener.Start();
var server = Task.Run(async () => {
    for (int i = 0; i < 3; i++) {
        using var peer = await listener.AcceptTcpClientAsync();
        var got = new byte[100];
        int n = await peer.GetStream().ReadAsync(got);
        await peer.GetStream().WriteAsync(Encoding.UTF8.GetBytes("echo " + Encoding.UTF8.GetString(got, 0, n)));
    }
});
for (int i = 0; i < 3; i++) {
    using var client = new TcpClient();
    await client.ConnectAsync("127.0.0.1", 7777);
    await client.GetStream().WriteAsync(Encoding.UTF8.GetBytes("hello " + i));
    var got = new byte[100];
    int n = await client.GetStream().ReadAsync(got);
    if (Encoding.UTF8.GetString(got, 0, n) != "echo hello " + i)
        return 1;
}
await server;

long sum = 0;
object all = new();
Parallel.For(0, 100000, i => { lock (all) sum += i; });
if (sum != 4999950000)
    return 2;

int racy = 0;
var threads = Enumerable.Range(0, 4).Select(_ => new Thread(() => {
    for (int i = 0; i < 1000; i++) {
        int was = racy;
        if (i % 100 == 0)
            Thread.Yield();
        racy = was + 1;
    }
})).ToList();
threads.ForEach(t => t.Start());
threads.ForEach(t => t.Join());

GC.Collect();
await Task.Delay(1000);
Thread.Sleep(10);
Console.WriteLine($"{racy} {Guid.NewGuid()} {Random.Shared.Next()} {DateTime.UtcNow:O}");
return watch.Elapsed.TotalSeconds >= 1 ? 0 : 3;
