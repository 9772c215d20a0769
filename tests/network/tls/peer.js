// peer.js serve|call 1.2|1.3, as peer.py.
const fs = require("fs");
const https = require("https");

function call(left) {
  const options = { host: "127.0.0.1", port: 8443, path: "/charges", method: "POST", rejectUnauthorized: false };
  https.request(options, (reply) => {
    console.log("status", reply.statusCode);
    reply.resume().on("end", () => left > 1 && call(left - 1));
  }).end("amount=5");
}

if (process.argv[2] === "serve") {
  const options = { key: fs.readFileSync("key.pem"), cert: fs.readFileSync("cert.pem"), maxVersion: `TLSv${process.argv[3]}` };
  https.createServer(options, (request, reply) => request.resume().on("end", () => reply.end("paid"))).listen(8443, "127.0.0.1");
} else {
  call(2);
}
