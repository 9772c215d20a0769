// Serves the files of public/. Those of public/api/ stand for a back end.
const { readFile } = require('fs');
const { createServer } = require('http');

createServer((request, response) => {
  const { pathname } = new URL(request.url, 'http://shop');
  readFile(`${__dirname}/public${pathname}`, (error, content) => {
    response.statusCode = error ? 404 : 200;
    response.setHeader('Content-Type', pathname.endsWith('.html') ? 'text/html' : 'text/plain');
    response.end(content);
  });
}).listen(3000, '127.0.0.1');
