// The application behind protected routes: HTTP/1.1, WebSockets and gRPC on one port. It answers with the identity
// that it was told, and appends each request for /anonymous to the file in LEAKS. /auth is a login service.
const crypto = require('crypto'), fs = require('fs'), http = require('http'), http2 = require('http2');
const net = require('net');

function describe({ url, headers }) {
  if (url.includes('/anonymous')) fs.appendFileSync(process.env.LEAKS, `${headers['x-forwarded-host']}${url}\n`);
  const identity = Object.keys(headers).filter(name => /^x.auth.request/.test(name)).sort();
  return ['reached', ...identity.map(name => `${name}=${headers[name]}`)].join(' ');
}

function serve(request, response) {
  request.resume();
  if (request.url === '/auth') return response.writeHead(request.headers.authorization ? 200 : 401).end();
  const isGrpc = request.httpVersionMajor === 2;
  response.setHeader('content-type', isGrpc ? 'application/grpc' : 'text/plain');
  if (isGrpc) response.addTrailers({ 'grpc-status': '0' });
  response.end(describe(request));
}

const grpc = http2.createServer(serve);
const web = http.createServer(serve).on('upgrade', (request, socket) => {
  const key = request.headers['sec-websocket-key'] + '258EAFA5-E914-47DA-95CA-C5AB0DC85B11';
  const text = Buffer.from(describe(request));
  socket.write('HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n'
    + `Sec-WebSocket-Accept: ${crypto.createHash('sha1').update(key).digest('base64')}\r\n\r\n`);
  socket.write(Buffer.concat([Buffer.from([0x81, text.length]), text]));
  socket.on('end', () => socket.end()).resume();
});

if (process.env.VERSION === 'broken') process.exit(1);
net.createServer(socket => socket.on('error', () => {}).once('readable', () => {
  const first = socket.read();
  if (!first) return;
  socket.unshift(first);
  (first.toString('latin1', 0, 3) === 'PRI' ? grpc : web).emit('connection', socket);
})).listen(8080);
process.on('SIGTERM', () => process.exit());
