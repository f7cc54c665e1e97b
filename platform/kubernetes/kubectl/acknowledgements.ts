import { ACKNOWLEDGEMENTS_FILE } from '@tradewind/run/running-system/data-folder.ts';
import {
  parseAcknowledgements,
  stringifyAcknowledgements,
  type Acknowledgement,
} from '@tradewind/upkeep/ledger/acknowledgements/list.ts';
import { kubectl, type Cluster } from '../kubectl.ts';

/** The ConfigMap that the charts mount into the console and the ledger's Jobs. No Helm release owns it. */
const NAME = 'ledger-acknowledgements';

interface ConfigMap {
  metadata: { name: string; resourceVersion?: string };
  data?: Record<string, string>;
}

/** Reads the acknowledged breaches of a cluster. @throws Error in one line */
export async function readAcknowledgementsIn(cluster: Cluster): Promise<Acknowledgement[]> {
  return listOf(await findConfigMap(cluster));
}

/**
 * Replaces the cluster's acknowledgements with the result of `change`. The API server refuses the write if somebody
 * else has changed them since they were read.
 * @returns the new list
 * @throws Error in one line
 */
export async function changeAcknowledgementsIn(
  cluster: Cluster,
  change: (list: Acknowledgement[]) => Acknowledgement[],
): Promise<Acknowledgement[]> {
  const found = await findConfigMap(cluster);
  const changed = change(listOf(found));
  const data = { [ACKNOWLEDGEMENTS_FILE]: stringifyAcknowledgements(changed) };
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: NAME }, ...found, data };
  await kubectl(cluster, [found ? 'replace' : 'create', '--filename', '-'], JSON.stringify(object));
  return changed;
}

async function findConfigMap(cluster: Cluster): Promise<ConfigMap | undefined> {
  const text = await kubectl(cluster, ['get', 'configmap', NAME, '--ignore-not-found', '--output', 'json']);
  return text === '' ? undefined : (JSON.parse(text) as ConfigMap);
}

function listOf(found: ConfigMap | undefined): Acknowledgement[] {
  return parseAcknowledgements(found?.data?.[ACKNOWLEDGEMENTS_FILE] ?? '', `the ConfigMap ${NAME}`);
}
