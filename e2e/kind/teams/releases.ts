import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { judgeLedger, report, toVerdict } from '../../../test/bed/experiment.ts';
import { waitUntil } from '../../../test/harness/wait-until.ts';
import { podsByUid, POLL_MS, replacedSince, untilReady } from '../harness/pods.ts';
import { untilAnswered } from '../own-system/scenes.ts';
import { reportPrinted, type Stage } from './stage.ts';

const QUEUE = 'billing.send-invoice';
const FAULTY_MAILER = `retries: { attempts: 1 }, run(sent) {
  if (sent.parcelId.startsWith('lost')) throw new Error('no such address');
  return billing.InvoiceSent(sent);
}`;

/** Sends a parcel while billing is missing, and then deploys billing. */
export async function installBilling({ cluster, shipping, billing, client, senders }: Stage): Promise<void> {
  await senders.send('early');
  reportPrinted(
    'the start without billing',
    await kubectl(cluster, ['logs', 'deployment/shipping']),
    /an external service is missing/,
  );
  reportPrinted('the ledger without billing', await shipping.judge('ledger', 'check'), /billing has published nothing/);
  reportPrinted(
    'the status without billing',
    await shipping.tradewind('status'),
    /billing.charge +[1-9]/,
    /work for them waits: billing/,
  );
  const before = await podsByUid(cluster);
  await billing.tradewind('deploy');
  await untilAnswered(client, '/invoices/early', /confirmed/);
  reportRestarts(
    'billing is installed, and the parcel that waited has its invoice',
    await replacedSince(cluster, before),
  );
  // Only the operator can give billing its second pod.
  await untilReady(cluster, 'billing', { count: 2, withinMs: 120_000 });
  reportPrinted(
    'the status of both',
    await billing.tradewind('status'),
    /^billing +billing 2\/2/m,
    /^parcels .*shipping 1\/1/m,
  );
}

/** Deploys a release of billing that fails on two invoices, skips one, rolls the release back, and redrives the other. */
export async function upgradeBilling({ cluster, billing, client, senders }: Stage): Promise<void> {
  const [before, retried] = [await podsByUid(cluster), client.retried.length];
  const untilDrained = () =>
    waitUntil('the old pods are gone', async () => !(await kubectl(cluster, ['get', 'pods'])).includes('Terminating'), {
      everyMs: POLL_MS,
    });
  billing.write(
    'billing.ts',
    billing.read('billing.ts').replace('run: (sent) => billing.InvoiceSent(sent)', FAULTY_MAILER),
  );
  await billing.tradewind('deploy');
  await untilDrained();
  for (const id of ['lost-1', 'lost-2']) await senders.send(id);
  await untilAnswered(client, '/invoices/lost-2', /lost-2/);
  reportPrinted(
    "billing's dead letters",
    await billing.tradewind('dead-letters', 'list'),
    /lost-1/,
    /lost-2/,
    /no such address/,
  );
  reportPrinted("billing's sagas", await billing.tradewind('sagas', 'list', '--saga', 'invoice'), /lost-1/, /lost-2/);
  // The step is skipped first, since the saga's next resend would succeed after the rollback.
  await billing.tradewind(
    'sagas',
    'skip',
    'lost-2',
    '--saga',
    'invoice',
    '--step',
    'send-invoice',
    '--reason',
    'sent by hand',
  );
  await billing.run(
    'helm',
    'rollback',
    'billing',
    '--wait',
    `--kube-context=${cluster.context}`,
    `--namespace=${cluster.namespace}`,
  );
  await kubectl(cluster, ['rollout', 'status', 'deployment/billing']);
  await untilDrained();
  await billing.tradewind('dead-letters', 'redrive', QUEUE, '--all');
  await untilAnswered(client, '/invoices/lost-1', /confirmed/);
  const others = (await replacedSince(cluster, before)).filter((name) => name !== 'billing');
  reportRestarts(
    `billing is upgraded, rolled back and mended, with ${client.retried.length - retried} repeated requests`,
    others,
  );
}

export async function checkLedgers({ shipping, billing, senders }: Stage): Promise<void> {
  const result = await shipping.checkLedger(senders.expected.keys());
  const { judged, says } = result.invariants.find(({ name }) => name.startsWith('a-parcel-is-paid')) ?? {};
  report("shipping's ledger", toVerdict(result));
  report('the invariant over all three', {
    holds: (judged ?? 0) > senders.expected.size / 2,
    says: `${says}: ${judged} keys`,
  });
  report('parcels', await senders.judge());
  reportPrinted(
    "billing's ledger finds the invoice that was skipped",
    await billing.judge('ledger', 'check', '--wait', '60s'),
    /1 breach: lost-2/,
    /though they run here: routing\./,
  );
  await billing.tradewind(
    'ledger',
    'acknowledge',
    'a-shipped-parcel-has-one-invoice',
    'lost-2',
    '--reason',
    'sent by hand',
  );
  report("billing's ledger, once that is acknowledged", await judgeLedger(billing));
}

function reportRestarts(what: string, restarted: string[]): void {
  report(what, {
    holds: restarted.length === 0,
    says: `restarts in the first release: ${restarted.join(', ') || 'none'}`,
  });
}
