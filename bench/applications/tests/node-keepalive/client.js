// A healthy server does not reset requests.
const http = require('http');
const { setTimeout: sleep } = require('timers/promises');
const { simrun, fail } = require('./control');

// Only an agent with a timeout follows the server's Keep-Alive header.
const agent = new http.Agent({ keepAlive: true, ...(process.env.VERSION === 'fixed' && { timeout: 5000 }) });

function get() {
  return new Promise((resolve, reject) => {
    const read = (reply) => reply.resume().on('end', resolve).on('error', reject);
    http.get('http://127.0.0.1:8000/', { agent }, read).on('error', reject);
  });
}

async function main() {
  simrun('setup-complete');
  for (let i = 0; i < 20; i++) {
    try {
      await get();
    } catch (error) {
      console.log(i, error.message);
      if (error.code === 'ECONNRESET') fail('ECONNRESET from a healthy server');
    }
    await sleep(Math.random() * 10000); // light traffic
  }
}

main();
