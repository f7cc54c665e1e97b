import { expect, test } from '@jest/globals';
import { useStandIn } from '../../test/harness/stand-in.ts';
import { kubectl, kubectlLines } from './kubectl.ts';

const cluster = { namespace: 'hotel' };
useStandIn('kubectl', '#!/bin/sh\necho "$@"\n');

test.each([
  ['delete lease/restore', 'delete lease/restore --interactive=false'],
  ['apply --filename -', 'apply --filename - --server-side=false'],
  ['apply --server-side --filename -', 'apply --server-side --filename -'],
  ['apply --server-side=true --filename -', 'apply --server-side=true --filename -'],
  ['exec postgres-0 -- tool delete', 'exec postgres-0 -- tool delete'],
])("`%s` does not depend on the user's kuberc", async (given, sent) => {
  const expected = `--namespace hotel ${sent}`;
  expect(await kubectl(cluster, given.split(' '))).toBe(expected);
  const lines: string[] = [];
  for await (const line of kubectlLines(cluster, given.split(' '))) lines.push(line);
  expect(lines).toEqual([expected]);
});
