import { readConfig } from '@tradewind/chassis/config.ts';
import { errorMessage } from '@tradewind/chassis/error-message.ts';
import { cacheToken } from '@tradewind/client/cache-token.ts';
import { RetryingClient } from '@tradewind/client/client.ts';
import { openIssuerFromFile } from '@tradewind/kubernetes/token-issuer.ts';
import { waitForSignal } from '@tradewind/run/os/signals.ts';
import { registerWorkload } from '../../demo/register.ts';
import type { LoadEvent } from '../load-messages.ts';
import { createLocalLoad } from '../load-run.ts';
import { createLongWorkload } from '../long-workload.ts';
import { publishProgress } from '../publish-progress.ts';
import { config } from './config.ts';

/**
 * A Job that sends a steady load from within the cluster until SIGTERM. Half of its clients reuse connections, and half
 * open fresh ones. It prints each observation as a line of JSON, and exits with 0, or with 2 if it could not run.
 */
let said = 0;
const say = (saying: LoadEvent) => void process.stdout.write(`${JSON.stringify({ n: (said += 1), ...saying })}\n`);

try {
  const told = waitForSignal();
  const settings = readConfig(config, process.env);
  const issuer = await openIssuerFromFile(process.env);
  const origin = () => settings.GATEWAY_URL.replace(/\/$/, '');
  const token = cacheToken(() => issuer.issue({ operator: 'load' }));
  const [plan, { RUN: run, PERSIST_MS: persist }] = [createLongWorkload(settings.SEED), settings];
  const client = new RetryingClient({ origin, token, retryWindowMs: persist });
  await registerWorkload(client, plan, run, () => undefined).finally(() => client.close());
  const timeouts = { connectTimeout: settings.CONNECT_TIMEOUT_MS, answerTimeout: settings.ANSWER_TIMEOUT_MS };
  const transports = [
    { ...timeouts, keepAlive: true },
    { ...timeouts, keepAlive: false },
  ];
  const play = createLocalLoad({
    origin,
    token,
    plan,
    run,
    perSecond: settings.LOAD,
    readsPerSecond: settings.READS,
    persist,
    transports,
  });
  await play.start();
  say({ type: 'started' });
  const over = new AbortController();
  const announcing = publishProgress(play, say, over.signal);
  await told;
  await play.stop();
  over.abort();
  await announcing;
  say({ type: 'ended', anomalies: [...play.anomalies], resends: play.resends, reads: play.reads });
} catch (error) {
  process.stderr.write(`load: ${errorMessage(error)}\n`);
  process.exit(2);
}
