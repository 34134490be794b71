const http = require('node:http');
const { postgres, redis } = require('./clients');

http.createServer(async (request, response) => {
  if (request.url === '/health') return response.end('ok\n');
  try {
    const visits = await postgres('insert into visits default values; select count(*) from visits');
    const today = await redis(`INCR visits:${new Date().toISOString().slice(0, 10)}`);
    response.end(`visits=${visits} today=${today}\n`);
  } catch (error) {
    console.error(error);
    response.writeHead(500).end('failed\n');
  }
}).listen(3000, () => console.log('listening on port 3000'));

process.on('SIGTERM', () => process.exit());
