// Two clients send one byte each, after a random delay. If the file `flaky` exists, the test wrongly expects them in order.
const assert = require("node:assert");
const { on, once } = require("node:events");
const fs = require("node:fs");
const net = require("node:net");
const test = require("node:test");

test("two clients", async () => {
  const server = net.createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  console.log(`listening on ${port}`);
  for (const byte of "ab") {
    setTimeout(() => net.connect(port, "127.0.0.1").end(byte), 1000 + 100 * Math.random());
  }
  let got = "";
  for await (const [connection] of on(server, "connection")) {
    got += (await once(connection, "data"))[0];
    connection.destroy();
    if (got.length === 2) break;
  }
  server.close();
  assert(got === "ab" || (!fs.existsSync("flaky") && got === "ba"), `unexpected order ${got}`);
});
