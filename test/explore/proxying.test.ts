import { afterAll, expect, jest, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Bed } from '../bed/bed.ts';
import { startNginx } from '../bed/proxies.ts';
import { describeWith } from '../harness/describe-with.ts';
import { startGateway } from '../harness/upstream-gateway.ts';
import { exchange } from './proxying/draw.ts';
import { openEnds } from './proxying/wire.ts';
import { SEARCH_TIMEOUT_MS, searchRuns } from './runs.ts';

jest.setTimeout(SEARCH_TIMEOUT_MS);

const SETTINGS = `underscores_in_headers on; proxy_buffering off; proxy_buffer_size 16k; proxy_buffers 4 16k; client_body_buffer_size 1m;`;

describeWith('nginx', () => {
  const bed = new Bed('proxying');
  afterAll(() => bed.close());

  test('a request and its answer arrive through the gateway as they do through NGINX', async () => {
    const { port, through, close } = await openEnds();
    bed.defer(close);
    const nginx = Number(
      new URL(await startNginx(bed, [{ port }], { server: SETTINGS, location: 'proxy_set_header Host $http_host;' }))
        .port,
    );
    const gateway = await startGateway([port], { roles: [], verbatim: true });
    bed.defer(gateway.stop);
    const areAlike = fc.property(exchange, async (drawn) => {
      // Older versions of NGINX take an interim answer for the final one.
      const expected = await through(nginx, { ...drawn, answer: { ...drawn.answer, interim: '' } });
      expect(expected.received).toHaveLength(1);
      expect(await through(gateway.port, drawn)).toEqual(expected);
    });
    await fc.assert(areAlike, searchRuns({ quick: 150, long: 5_000 }));
  });
});
