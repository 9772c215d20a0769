// Throws if it has an argument. Otherwise it logs an exception, and fails when it is told to end.
function load() {
  throw new Error('no footer');
}

if (process.argv.length > 2) load();
try {
  load();
} catch (e) {
  console.error(e);
}
process.on('SIGTERM', () => process.exit(1));
setTimeout(() => {}, 60000);
