import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { requireSetting } from '@tradewind/host/config.ts';
import { request } from 'undici';

type Sample = [time: number, value: string];
type Answer =
  | { status: 'success'; data: { resultType: 'vector'; result: { value: Sample }[] } }
  | { status: 'success'; data: { resultType: 'scalar'; result: Sample } }
  | { status: 'success'; data: { resultType: 'matrix' | 'string' } }
  | { status: 'error'; error: string };

const ANSWER_WITHIN_MS = 3_000;

/**
 * Runs an instant query that must return one number.
 * @param url undefined when there is no Prometheus
 * @throws an error with advice if the query returns anything else
 */
export async function queryPrometheus(url: string | undefined, query: string): Promise<number> {
  const base = requireSetting({ PROMETHEUS_URL: url }, 'PROMETHEUS_URL').replace(/\/+$/, '');
  const answer = await ask(`${base}/api/v1/query`, query);
  if (answer.status === 'error') throw new Error(`Prometheus refuses the query: ${answer.error}`);
  const value = Number(sampleOf(answer.data)[1].replace('Inf', 'Infinity'));
  if (!Number.isFinite(value)) throw new Error(`the query gives ${value}: keep it from dividing by zero`);
  return value;
}

function sampleOf(data: Extract<Answer, { status: 'success' }>['data']): Sample {
  if (data.resultType === 'scalar') return data.result;
  if (data.resultType !== 'vector') throw new Error(`the query gives a ${data.resultType}: ask for one number`);
  const [first, ...others] = data.result;
  if (!first) throw new Error('the query gives no series: check its names, and add `or vector(0)` if none means 0');
  if (others.length > 0) throw new Error('the query gives several series: add them up by `sum(…)`');
  return first.value;
}

async function ask(url: string, query: string): Promise<Answer> {
  try {
    const { body } = await request(url, {
      method: 'POST',
      headers: { 'content-type': 'application/x-www-form-urlencoded' },
      // Two series are enough to know that there are several.
      body: new URLSearchParams({ query, limit: '2' }).toString(),
      signal: AbortSignal.timeout(ANSWER_WITHIN_MS),
    });
    return (await body.json()) as Answer;
  } catch (error) {
    throw new Error(`Prometheus does not answer at ${new URL(url).host}: ${errorMessage(error)}`, { cause: error });
  }
}
