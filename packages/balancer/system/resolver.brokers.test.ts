import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { describeWithImage } from '../../../test/harness/describe-with.ts';
import type { Scene } from '../../../test/fixtures/discovery-scenes.ts';
import { NODE_IMAGE, runNodeInContainer } from '../../../test/harness/node-container.ts';
import type { DnsAnswer, DnsRecords } from '../../../test/fixtures/small-dns-server.ts';

/**
 * A resolver configuration like a pod's. The system's resolver cannot be pointed at another server, so these tests need
 * a container.
 */
const RESOLV_CONF = `nameserver 127.0.0.1
search shop.svc.cluster.local svc.cluster.local cluster.local
options ndots:5 timeout:1 attempts:1
`;
const both = (answer: DnsAnswer): DnsRecords => ({ A: answer, AAAA: answer });
const families = {
  IPv4: (last: number) => ({ records: { A: [`10.0.0.${last}`], AAAA: [] }, origin: `http://10.0.0.${last}:8080` }),
  IPv6: (last: number) => ({
    records: { A: [], AAAA: [`fd00:0:0:0:0:0:0:${last}`] },
    origin: `http://[fd00::${last}]:8080`,
  }),
};
const answers: { what: string; records: DnsRecords; list: 'empty' | 'kept'; family?: keyof typeof families }[] = [
  { what: 'NXDOMAIN', records: both('NXDOMAIN'), list: 'empty' },
  { what: 'NXDOMAIN for pods with IPv6', records: both('NXDOMAIN'), list: 'empty', family: 'IPv6' },
  { what: 'an answer without addresses', records: both([]), list: 'empty' },
  { what: 'SERVFAIL', records: both('SERVFAIL'), list: 'kept' },
  { what: 'REFUSED', records: both('REFUSED'), list: 'kept' },
  { what: 'a timeout', records: both('silence'), list: 'kept' },
  { what: 'SERVFAIL for A alone', records: { A: 'SERVFAIL', AAAA: [] }, list: 'kept' },
  { what: 'a timeout for A alone', records: { A: 'silence', AAAA: [] }, list: 'kept' },
  { what: 'SERVFAIL for AAAA alone', records: { A: [], AAAA: 'SERVFAIL' }, list: 'kept', family: 'IPv6' },
];
const forms = { 'a full name': '.shop.svc.cluster.local.', 'the first search domain': '', 'the second one': '.shop' };
const cases = answers.flatMap((answer) => Object.entries(forms).map(([form, suffix]) => ({ ...answer, form, suffix })));

describeWithImage(NODE_IMAGE, () => {
  const folder = mkdtempSync('/var/tmp/tradewind-dns-');
  let found: string[][][];
  afterAll(() => rmSync(folder, { recursive: true }));

  beforeAll(async () => {
    const scenes = cases.map(({ records, family = 'IPv4', suffix }, at): Scene => ({
      host: `pods-${at}${suffix}`,
      steps: [families[family](1).records, records, families[family](2).records].map((each) => ({
        [`pods-${at}.shop.svc.cluster.local`]: each,
      })),
    }));
    const file = path.join(folder, 'resolv.conf');
    writeFileSync(file, RESOLV_CONF);
    const options = ['--volume', `${file}:/etc/resolv.conf:ro`, '--env', 'UV_THREADPOOL_SIZE=64'];
    const printed = await runNodeInContainer(options, 'test/fixtures/discovery-scenes.ts', JSON.stringify(scenes));
    found = JSON.parse(printed) as typeof found;
  }, 120_000);

  test.each(cases.map((each, at) => ({ ...each, at })))(
    'after $what by $form, the list is $list, and the next lookup finds a new pod',
    ({ list, family = 'IPv4', at }) => {
      const [before, after] = [families[family](1).origin, families[family](2).origin];
      expect(found[at]).toEqual([[before], list === 'kept' ? [before] : [], [after]]);
    },
  );
});
