// Counts visits in PostgreSQL. It speaks just enough of the protocol to need no packages.
const http = require('node:http');
const net = require('node:net');
const { text } = require('node:stream/consumers');

const frame = (type, body) => Buffer.concat([Buffer.from(type), Buffer.from((4 + Buffer.byteLength(body)).toString(16).padStart(8, '0'), 'hex'), Buffer.from(body)]);

async function count(isVisitor) {
  const sql = 'create table if not exists visits (at timestamptz default now());'
    + (isVisitor ? 'insert into visits default values;' : '')
    + "select 'visit ' || count(*) from visits";
  const socket = net.connect(5432, process.env.PGHOST);
  socket.write(Buffer.concat([frame('', '\0\x03\0\0user\0postgres\0\0'), frame('p', `${process.env.PGPASSWORD}\0`), frame('Q', `${sql}\0`), frame('X', '')]));
  const reply = await text(socket);
  return reply.match(/visit \d+/)?.[0] ?? Promise.reject(new Error(`PostgreSQL: ${reply}`));
}

http.createServer((request, response) => {
  if (request.url === '/health') return response.end('ok\n');

  // The swarm requests this page to test each release.
  count(request.headers['user-agent'] !== 'SwarmOrleans-Test').then(visit => response.end(`${visit}\n`), error => {
    console.error(error);
    response.writeHead(500).end('failed\n');
  });
}).listen(3000);

process.on('SIGTERM', () => process.exit());
