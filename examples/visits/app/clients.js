// Just enough of both protocols for the example to run on the plain Node image, without a build.
const net = require('node:net');
const { buffer, text } = require('node:stream/consumers');

function message(type, body) {
  const length = Buffer.alloc(4);
  length.writeInt32BE(4 + Buffer.byteLength(body));
  return Buffer.concat([Buffer.from(type), length, Buffer.from(body)]);
}

// Returns the value of a query with one row and one column.
exports.postgres = async sql => {
  const { PGHOST, PGUSER, PGPASSWORD } = process.env;
  const socket = net.connect(5432, PGHOST);
  socket.write(Buffer.concat([message('', `\0\x03\0\0user\0${PGUSER}\0\0`), message('p', `${PGPASSWORD}\0`), message('Q', `${sql}\0`), message('X', '')]));
  const reply = await buffer(socket);
  for (let at = 0, end; at < reply.length; at = end) {
    end = at + 1 + reply.readInt32BE(at + 1);
    if (String.fromCharCode(reply[at]) === 'D') return reply.toString('utf8', at + 11, end);
  }
  throw new Error(`PostgreSQL: ${reply}`);
};

// Returns the integer reply to a command.
exports.redis = async command => {
  const socket = net.connect(6379, 'cache');
  socket.write(`${command}\r\nQUIT\r\n`);
  const reply = await text(socket);
  if (!reply.startsWith(':')) throw new Error(`Redis: ${reply}`);
  return parseInt(reply.slice(1));
};
