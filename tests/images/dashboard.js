// Logs in to the Aspire dashboard in Chromium, and opens an application's trace and that of a release.
// Usage: node dashboard.js HOST ADDRESS TOKEN PICTURE-DIRECTORY
const assert = require('node:assert');
const puppeteer = require('puppeteer-core');

const [host, address, token, pictures] = process.argv.slice(2);

async function shows(page, ...texts) {
  await page.waitForFunction(all => all.every(text => document.body.innerText.includes(text)), {}, texts);
}

async function openTrace(page, resource, texts) {
  await page.goto(`https://${host}/traces${resource}`);
  // The list renders again once it has scrolled to its end.
  await new Promise(resolve => setTimeout(resolve, 5000));
  const findRow = all => [...document.querySelectorAll('tr')]
    .findLast(row => all.every(text => row.innerText.includes(text)));
  const row = await page.waitForFunction(findRow, {}, texts);
  await (await row.$('td:nth-child(2)')).click();
  await page.waitForFunction(() => location.pathname.includes('/detail/'));
}

async function visit(page) {
  await page.goto(`https://${host}/traces`);
  assert.match(page.url(), /login/);
  await page.goto(`https://${host}/login?t=${token}`);

  await openTrace(page, '', ['web', 'api']);
  await shows(page, 'GET /guests', 'postgres');
  await page.screenshot({ path: `${pictures}/aspire-request.png` });

  await openTrace(page, '/resource/swarmd-h1', ['DeployStack']);
  await shows(page, 'reconcile service', 'start task');
  await page.screenshot({ path: `${pictures}/aspire-release.png` });

  await page.goto(`https://${host}/structuredlogs?filters=log.message:contains:release`);
  await shows(page, 'of guestbook-prod by ci succeeded');
}

(async () => {
  const browser = await puppeteer.launch({
    executablePath: '/usr/bin/chromium',
    acceptInsecureCerts: true,
    defaultViewport: { width: 1280, height: 800 },
    args: ['--no-sandbox', '--no-proxy-server', `--host-resolver-rules=MAP ${host} ${address}`],
  });
  const page = await browser.newPage();
  try {
    await visit(page);
  } finally {
    await page.screenshot({ path: `${pictures}/last.png` });
    await browser.close();
  }
})();
