import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { resolveCluster } from '@tradewind/kubernetes/kubectl/cluster.ts';
import { openPortForward } from '@tradewind/kubernetes/kubectl/port-forward.ts';
import { packTradewind, UsersProject } from '../../harness/users-project.ts';
import { removeNamespace } from '../harness/remove-namespace.ts';
import { callerOf } from './guests.ts';
import { scenes, untilAnswered } from './scenes.ts';

// The script of `make e2e-own-system`: it installs the hotel from the tarball outside of the checkout, and deploys it
// to the kind cluster CLUSTER.
const chosen = Object.entries(scenes).filter(
  ([name]) => !process.env.ONLY || process.env.ONLY.split(',').includes(name),
);
assert.notEqual(chosen.length, 0, `ONLY names none of ${Object.keys(scenes).join(', ')}`);

const cluster = resolveCluster('kind', { CLUSTER: process.env.CLUSTER, NAMESPACE: 'hotel' });
const scratch = mkdtempSync(path.join(tmpdir(), 'tradewind-own-system-'));
const report = (name: string, seen: string) => console.log(`ok ${name}, at ${Math.round(process.uptime())} s: ${seen}`);

try {
  const packed = await packTradewind(scratch);
  const env = { TOPOLOGY: 'kind', CONTEXT: cluster.context, NAMESPACE: cluster.namespace };
  const newProject = async (name: string) => {
    const project = new UsersProject(path.join(scratch, name), env);
    await project.install(packed);
    return project;
  };
  const hotel = await newProject('hotel');
  hotel.copyExample('hotel');
  hotel.write('deploy/values.yaml', 'kafka: { partitions: 12 }\nrabbitmq: { schedulers: 1 }\n');

  await hotel.deploy();
  await hotel.tradewind('call', 'POST', '/rooms', 'roomId=101');
  await hotel.tradewind('call', 'POST', '/bookings', 'bookingId=b1', 'roomId=101', 'card=visa');

  const gateway = await openPortForward(cluster, 'gateway', 8080);
  try {
    const call = callerOf(gateway.origin, await hotel.tradewind('token', '--role', 'operator'));
    await untilAnswered(call, '/bookings/b1', /"confirmed"/);
    report('deployed', 'three commands led to a confirmed booking');
    for (const [name, play] of chosen) report(name, await play({ cluster, hotel, call, newProject }));
  } finally {
    await gateway.close();
  }
} finally {
  if (process.env.E2E_KEEP === '1') console.log(`The projects stay in ${scratch}, and the namespace hotel stays too.`);
  else {
    rmSync(scratch, { recursive: true });
    await removeNamespace(cluster);
  }
}
