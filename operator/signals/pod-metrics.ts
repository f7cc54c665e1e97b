import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { request } from 'undici';
import type { Pod } from '../kubernetes/objects.ts';
import { urlHost } from '../kubernetes/pods.ts';

/** Where a pod of the platform shows its metrics. */
export const METRICS_PORT = 9090;
const ANSWER_WITHIN_MS = 2_000;

/**
 * Fetches a pod's metrics in Prometheus' text format.
 * @throws an error that names the pod if it serves none
 */
export async function readPodMetrics({ metadata: { name }, status }: Pod, port: number): Promise<string> {
  try {
    const { statusCode, body } = await request(`http://${urlHost(status?.podIP ?? '')}:${port}/metrics`, {
      headers: { accept: 'text/plain' },
      signal: AbortSignal.timeout(ANSWER_WITHIN_MS),
    });
    const text = await body.text();
    if (statusCode !== 200) throw new Error(`it answers ${statusCode}`);
    return text;
  } catch (error) {
    throw new Error(`the pod ${name} shows no metrics at port ${port}: ${errorMessage(error)}`, { cause: error });
  }
}

/**
 * Returns the sum of a metric over its labels.
 * @param labels leaves out the series whose labels do not match it
 * @returns undefined when there is no such series
 */
export function sumMetric(text: string, name: string, labels = /^/): number | undefined {
  const all = [...text.matchAll(new RegExp(`^${name}(\\{.*\\})? +(\\S+)`, 'gm'))];
  const samples = all.filter(([, given = '']) => labels.test(given));
  return samples.length > 0 ? samples.reduce((sum, [, , value]) => sum + Number(value), 0) : undefined;
}
