// Clients for run.sh. Each runs until the file STOP exists, for at most 15 minutes, and ends with a summary line.
// Usage: node client.js load|websocket|handshakes|slow STOP CA HOST ADDRESS...
const fs = require('fs'), https = require('https'), net = require('net'), tls = require('tls');
const { once } = require('events'), { setTimeout: sleep } = require('timers/promises');

const [mode, stop, ca, name, ...addresses] = process.argv.slice(2);
const target = { port: 443, servername: name, secureContext: tls.createSecureContext({ ca: fs.readFileSync(ca) }) };
let count = 0, failed = 0;
setTimeout(() => process.exit(1), 15 * 60 * 1000).unref();

async function repeat(minimum, pause, attempt) {
  while (count < minimum || !fs.existsSync(stop)) {
    const host = addresses[count++ % addresses.length];
    await attempt(host).catch(error => ++failed <= 20 && console.log(new Date().toISOString(), host, error.message));
    await sleep(pause);
  }
}

const within = seconds => ({ signal: AbortSignal.timeout(seconds * 1000) });

const modes = {
  // POST, which the proxy never sends twice.
  async load() {
    const agent = new https.Agent({ keepAlive: true });
    await Promise.all(Array.from({ length: 9 }, () => repeat(50000, 10, async host => {
      const [response] = await once(https.request({ ...target, host, agent, method: 'POST', headers: { host: name } }).end('data'), 'response', within(30));
      const body = (await response.toArray()).join('');
      if (!body.endsWith('size=4\n')) throw new Error(`${response.statusCode} ${body}`);
    })));
    agent.destroy();
  },

  async websocket() {
    const headers = { host: name, connection: 'Upgrade', upgrade: 'websocket', 'sec-websocket-version': 13, 'sec-websocket-key': Buffer.alloc(16).toString('base64') };
    const [, socket] = await once(https.get({ ...target, host: addresses[0], headers }), 'upgrade');
    await repeat(1, 200, () => (socket.write(Buffer.from([0x81, 0x80, 1, 2, 3, 4])), once(socket, 'data', within(30))));
    socket.destroy();
  },

  // Prints each certificate once all addresses have served it.
  async handshakes() {
    const seen = {};
    await repeat(1, 100, async host => {
      const socket = tls.connect({ ...target, host });
      await once(socket, 'secureConnect', within(30));
      const serial = socket.getPeerCertificate().serialNumber, hosts = seen[serial] ??= new Set();
      if (!hosts.has(host) && hosts.add(host).size === addresses.length) console.log('certificate', serial);
      socket.destroy();
    });
  },

  // Half never finish 30 KB of headers, half never start a handshake. One fails if the proxy does not close it.
  async slow() {
    await Promise.all(Array.from({ length: count = 2000 }, (_, i) => new Promise(resolve => {
      const socket = net.connect(i % 2 ? 80 : 443, addresses[0]).on('error', () => {}).on('close', resolve).resume();
      socket.setTimeout(30000, () => (failed++, socket.destroy()));
      if (i % 2) socket.write(`GET / HTTP/1.1\r\nHost: ${name}\r\nX-Filler: ${'x'.repeat(30000)}`);
    })));
  },
};

modes[mode]().then(() => console.log(`${failed} of ${count} failed`));
