module.exports = {
  testDir: 'tests',
  retries: 2,
  fullyParallel: true,
  use: { baseURL: 'http://127.0.0.1:3000', launchOptions: { executablePath: '/usr/bin/chromium-headless-shell' } },
  webServer: { command: 'node server.js', url: 'http://127.0.0.1:3000/cart.html' },
};
