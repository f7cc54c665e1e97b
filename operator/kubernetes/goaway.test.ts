import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:http2';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { GoawayProxy } from '../../test/fixtures/goaway-proxy.ts';
import { OperatorProcess } from '../../test/harness/operator-process.ts';
import { SmallApiServer } from '../../test/fixtures/small-api-server.js';
import { waitUntil } from '../../test/harness/wait-until.ts';

let server: SmallApiServer;
let proxy: GoawayProxy;
let url: string;
let operator: OperatorProcess | undefined;
beforeEach(async () => {
  server = new SmallApiServer();
  proxy = new GoawayProxy();
  url = await proxy.start(await server.start());
});
afterEach(async () => {
  await operator?.stop();
  proxy.stop();
  server.stop();
});

const count = (request: string) => server.requests.filter((each) => each === request).length;

test('the server of these tests sends GOAWAY to a client that offers HTTP/2', async () => {
  proxy.goAwayEvery = 1;
  const session = connect(url, { ca: readFileSync(`${proxy.account}/ca.crt`) });
  session.request({ ':path': '/pods' }).resume();
  expect((await once(session, 'goaway'))[0]).toBe(0);
  session.destroy();
});

test('the Lease is renewed while the watches stay open, though every answer sends its connection away', async () => {
  operator = new OperatorProcess('only', { KUBERNETES_URL: url, KUBERNETES_ACCOUNT: proxy.account, NAMESPACE: 'shop' });
  await waitUntil('a renewal', () => count('PUT tradewind-operator') > 0 && count('GET watch') >= 4);
  const [renewals, watches] = [count('PUT tradewind-operator'), count('GET watch')];
  proxy.goAwayEvery = 1;
  await waitUntil('five more renewals', () => count('PUT tradewind-operator') >= renewals + 5, { withinMs: 20_000 });
  expect(proxy.sentAway).toBeGreaterThanOrEqual(5);
  expect(count('GET watch')).toBe(watches);
}, 90_000);
