import { randomBytes } from 'node:crypto';
import type { TraceSummary } from '@tradewind/console/traces/store.ts';
import { kubectl } from '@tradewind/kubernetes/kubectl.ts';
import { openPortForward } from '@tradewind/kubernetes/kubectl/port-forward.ts';
import { report } from '../../../test/bed/experiment.ts';
import { poll } from '../../../test/harness/wait-until.ts';
import { askPanels } from '../from-git/panels.ts';
import { POLL_MS } from '../harness/pods.ts';
import { untilAnswered } from '../own-system/scenes.ts';
import { reportPrinted, type Stage } from './stage.ts';

interface Alert {
  labels: Record<string, string>;
  state: string;
}

/** Follows one parcel's trace through both releases, and finds its id in the log of the Python program. */
export async function checkTrace({ cluster, client, senders }: Stage): Promise<void> {
  const id = randomBytes(16).toString('hex');
  await senders.send('traced', undefined, { headers: { traceparent: `00-${id}-${id.slice(16)}-01` } });
  const findTrace = async () => {
    const { traces } = await client.call<{ traces: TraceSummary[] }>('/console/api/traces');
    return traces.find(({ traceId, services }) => traceId === id && services.length >= 4);
  };
  const { services } = await poll('the console has the trace', findTrace, { everyMs: POLL_MS });
  const holds = (await kubectl(cluster, ['logs', 'deployment/routing-program'])).includes(id);
  report('one trace crosses the Python program', { holds, says: `it has spans of ${services.join(', ')}` });
}

export async function checkUpstream({ shipping, client }: Stage): Promise<void> {
  const token = await shipping.tradewind('token', '--customer', 'ada');
  const { body } = await client.send('/claims', { parcelId: 'early' }, { token });
  reportPrinted('the Express program knows its caller', JSON.stringify(body), /"customer":"ada"/);
}

/** Asks Prometheus the dashboards' queries. Then it takes billing and a program away, and waits for their alerts. */
export async function checkMonitoring({ cluster, shipping, client, senders }: Stage): Promise<void> {
  const prometheus = await openPortForward({ ...cluster, namespace: 'monitoring' }, 'prometheus-operated', 9090);
  shipping.bed.defer(() => prometheus.close());
  const answers = await askPanels(cluster, prometheus.origin);
  const labelsOf = (some: typeof answers) =>
    [...new Set(some.flatMap(({ series }) => series.flatMap(({ metric }) => Object.values(metric))))].join(' ');
  reportPrinted('the dashboards', labelsOf(answers), /routing-program/, /shipping.source.scans/);
  const ofBilling = answers.filter(({ expression }) => expression.includes('service=~"billing"'));
  reportPrinted("billing's dashboards", labelsOf(ofBilling), /billing.charge/, /billing.invoice/);

  await kubectl(cluster, ['delete', 'resilientservice', 'billing']);
  await kubectl(cluster, ['scale', '--replicas=0', 'deployment/routing-program']);
  await kubectl(cluster, ['wait', '--for=delete', 'pods', '--selector=app.kubernetes.io/name=routing-program']);
  await senders.send('stuck');
  await untilAnswered(client, '/sagas/parcel/stuck', /SagaStepDone/);
  await kubectl(cluster, ['scale', '--replicas=0', 'deployment/billing']);
  const findAlerts = async () => {
    const { data } = (await (await fetch(`${prometheus.origin}/api/v1/alerts`)).json()) as {
      data: { alerts: Alert[] };
    };
    const firing = data.alerts.filter(
      ({ state, labels }) => state === 'firing' && labels.namespace === cluster.namespace,
    );
    const names = firing.map(({ labels }) => `${labels.alertname} ${labels.release ?? labels.program ?? ''}`.trim());
    return ['TradewindServiceMissing billing', 'TradewindProgramDown routing-program'].every((name) =>
      names.includes(name),
    )
      ? names
      : undefined;
  };
  console.log(
    `These alerts fire: ${(await poll('both alerts fire', findAlerts, { withinMs: 240_000, everyMs: POLL_MS })).join(', ')}`,
  );
  reportPrinted('the status then', await shipping.judge('status'), /Not ready: billing, routing-program/);
}
