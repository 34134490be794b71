// An OpenID provider on 127.0.0.1:9100 with one user. A refresh token works once, so a lost cookie ends the session.
const crypto = require('crypto'), http = require('http');

const issuer = 'http://127.0.0.1:9100';
const { publicKey, privateKey } = crypto.generateKeyPairSync('rsa', { modulusLength: 2048 });
const encode = value => Buffer.from(JSON.stringify(value)).toString('base64url');
const grants = new Set();

function grant() {
  const value = crypto.randomUUID();
  grants.add(value);
  return value;
}

function tokens() {
  const now = Math.floor(Date.now() / 1000);
  const claims = { iss: issuer, aud: 'app', sub: 'ana', email: 'ana@shop.test', iat: now, exp: now + 3600 };
  const signed = `${encode({ alg: 'RS256' })}.${encode(claims)}`;
  const id_token = `${signed}.${crypto.sign('sha256', Buffer.from(signed), privateKey).toString('base64url')}`;
  return { id_token, access_token: 'access', token_type: 'Bearer', expires_in: 3600, refresh_token: grant() };
}

http.createServer(async (request, response) => {
  const { pathname, searchParams: query } = new URL(request.url, issuer);
  const json = (status, body) =>
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  if (pathname === '/keys') return json(200, { keys: [publicKey.export({ format: 'jwk' })] });
  if (pathname === '/authorize') {
    const back = `${query.get('redirect_uri')}?${new URLSearchParams({ code: grant(), state: query.get('state') })}`;
    return response.writeHead(200, { 'content-type': 'text/html' }).end(`<a href="${back}">Log in as Ana</a>`);
  }
  if (pathname !== '/token') return json(404, {});

  const form = new URLSearchParams((await request.toArray()).join(''));
  const isValid = grants.delete(form.get('code') ?? form.get('refresh_token'));
  console.log(form.get('grant_type'), isValid ? 'granted' : 'refused');
  return isValid ? json(200, tokens()) : json(400, { error: 'invalid_grant' });
}).listen(9100, '127.0.0.1');
