// The routed service: describes each request, counts uploaded bytes, and echoes WebSocket frames. It exits at SIGTERM without draining.
const crypto = require('crypto'), http = require('http'), os = require('os');

const server = http.createServer((request, response) => {
  let size = 0;
  request.on('data', chunk => size += chunk.length);
  request.on('end', () => response.end(`version=${process.env.VERSION} task=${os.hostname()} url=${request.url} client=${request.headers['x-real-ip']} size=${size}\n`));
});
server.on('upgrade', (request, socket) => {
  const accept = crypto.createHash('sha1').update(request.headers['sec-websocket-key'] + '258EAFA5-E914-47DA-95CA-C5AB0DC85B11').digest('base64');
  socket.write(`HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: ${accept}\r\n\r\n`);
  socket.on('error', () => {}).on('data', () => socket.write(Buffer.from([0x81, 0])));
});
server.listen(process.env.PORT ?? 8080);
process.on('SIGTERM', () => process.exit());
