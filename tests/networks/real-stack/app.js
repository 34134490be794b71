// Each request inserts a row into PostgreSQL, reads the row count back and increments a counter in Redis.
const fs = require('fs');
const http = require('http');
const os = require('os');
const Redis = require('ioredis');
const { Pool } = require('pg');

const password = fs.readFileSync('/run/secrets/pw', 'utf8').trim();
const pool = new Pool({ host: 'db', user: 'postgres', password, connectionTimeoutMillis: 4000 });
const redis = new Redis({ host: 'redis', maxRetriesPerRequest: 1 });
pool.on('error', error => console.log('pg', error.message));
redis.on('error', error => console.log('redis', error.message));

const server = http.createServer(async (request, response) => {
  if (request.url === '/health') return response.end('ok');
  try {
    await pool.query('insert into t default values');
    const rows = (await pool.query('select count(*) from t')).rows[0].count;
    const hits = await redis.incr('h');
    response.end(`${os.hostname()} v${process.env.V} rows=${rows} hits=${hits} from=${request.headers['x-forwarded-for']}\n`);
  } catch (error) {
    response.statusCode = 500;
    response.end(`${error.message}\n`);
  }
}).listen(3000);
process.on('SIGTERM', () => server.close(() => process.exit(0)));
